package org.quorate;

import java.time.Duration;

/**
 * Learns when this node may act, and when other nodes have stopped; see {@link LockService#addFenceListener}.
 *
 * <p>Applications implement this interface.
 */
public interface FenceListener {
    /** The node may act from now on. Alternates with {@link #onMustStop}, on a thread of this listener. */
    default void onMayAct() {}

    /** The node has lost the cluster or is being closed. Stop the work and return within {@code left}. */
    default void onMustStop(Duration left) {}

    /**
     * All leases of a process of another node have ended, so nothing that obeys them runs there any more. Only
     * reported for processes that have requested a lock or added a fence listener. A callback of the node.
     */
    default void onNodeFenced(NodeId node) {}
}
