package org.quorate;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The locks of the cluster as one node knows them: the last known state unless {@link StoreStatus#isWritable}.
 *
 * @param leaseTime how long a renewal lasts on this node, without a freeze
 * @param renewalAge the time since this node's last renewal; empty if there was none
 * @param locks by name; includes elections and singletons that have a holder
 */
public record LockStatus(Duration leaseTime, Optional<Duration> renewalAge, List<Lock> locks) {
    /** Takes a copy. */
    public LockStatus {
        locks = List.copyOf(locks);
    }

    /**
     * A lock that is held.
     *
     * @param name of the lock
     * @param holder who has it
     * @param takeover when the next holder starts if this one is lost
     * @param since by a wall clock of the cluster; empty until the holder has started
     * @param isHolderPresent false if its node is lost or not in this node's view, or is this node and its lease has
     *     expired
     * @param waiting the node of each waiting request, in order
     */
    public record Lock(
            String name,
            LeaseHolder holder,
            LockOptions.Takeover takeover,
            Optional<Instant> since,
            boolean isHolderPresent,
            List<NodeId> waiting) {
        /** Takes a copy. */
        public Lock {
            waiting = List.copyOf(waiting);
        }
    }
}
