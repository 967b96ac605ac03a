package org.quorate.core.protocol.ring;

import java.util.List;

/** What an engine beside the ring may read of it. Lists of nodes are ascending, and sequences unsigned. */
public interface RingStatus {
    RingPhase phase();

    /** Returns the members of the last operational ring. */
    List<Integer> members();

    /** Returns the sequence of the last operational ring. */
    long lastSequence();

    /** Returns the highest ring sequence that this node has seen. */
    long highestSequence();

    /** Returns the ring sequence on disk. A ring up to it forms without a write. */
    long reservedSequence();

    /** Returns the nodes of the ring that is operational, sought or being formed. */
    List<Integer> candidates();

    /** Returns the nodes that the present search has given up. */
    List<Integer> givenUp();

    /** Returns whether only sync frames may be sent. */
    boolean isSyncing();

    /**
     * Returns from when the token is expected: at once, or after the hold of an idle ring. A token does not count if it
     * shows that a member still lacks the same message.
     */
    long tokenDueNanos();

    /** Returns when the token was here the time before last. Leases count from then. */
    long tokenBeforeLastNanos();
}
