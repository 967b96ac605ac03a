package org.quorate.core.join.server;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import org.quorate.ClusterConfig;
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

    /** Returns the real address of each listed node that has a placeholder, by id, as far as this node knows it. */
    default Map<Integer, InetSocketAddress> addresses(ClusterConfig config) {
        return Map.of();
    }

    /** The members answer probes until it is closed. */
    @FunctionalInterface
    interface Window extends AutoCloseable {
        /** Whether the member with this id is known to answer. */
        default boolean includes(int nodeId) {
            return true;
        }

        @Override
        void close();
    }
}
