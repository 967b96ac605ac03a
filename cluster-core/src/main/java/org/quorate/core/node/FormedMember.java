package org.quorate.core.node;

import java.util.Map;
import org.quorate.core.config.FormationPhase;
import org.quorate.core.join.server.JoinMember;
import org.quorate.core.reconfig.ChangeRules;

/** What formation adds to the services of a member. Thread-safe. */
interface FormedMember {
    ChangeRules rules();

    /** Returns the phase for a node that has just been admitted. Blocks; throws if the cluster cannot tell. */
    FormationPhase phaseOfAdmitted();

    /** Lets the replica's join port serve {@code member} until the result is closed. */
    AutoCloseable serve(JoinMember member);

    /** Fetches a newer configuration from the members that were met last. Returns whether there was one. Blocks. */
    boolean renew();

    /** Waits until the replica has released its port and directory, after its node has stopped. */
    void awaitEnd();

    Map<String, Long> counters();
}
