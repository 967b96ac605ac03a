package org.quorate.core.join.server;

import java.time.Duration;
import java.util.SortedMap;
import org.quorate.core.join.wire.ProbePlan;

/** Makes the members answer the probes of a joining node. */
@FunctionalInterface
public interface MemberProbes {
    /**
     * Asks all members to answer probes with the plan's key and to send probes to the joining node, for at most
     * {@code limit}.
     *
     * @param plan key, ports and members; implementations copy the key
     * @param joiner the numeric addresses of the joining node by link
     * @return ends the probes; idempotent, never throws
     */
    Window open(ProbePlan plan, SortedMap<Integer, String> joiner, Duration limit);

    /** The members answer probes until it is closed. */
    @FunctionalInterface
    interface Window extends AutoCloseable {
        @Override
        void close();
    }
}
