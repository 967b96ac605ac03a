package org.quorate;

import java.util.concurrent.CompletableFuture;

/**
 * Temporary changes of the quorum calculation, which last until the nodes restart. Futures complete with the decision
 * when the change is in force here. They fail with {@link ClusterException.Code#REFUSED} if the quorum provider rejects
 * the change, and with {@link ClusterException.Code#QUEUE_FULL} if 64 are pending. For permanent changes, use
 * {@link ClusterAdmin}. Thread-safe.
 *
 * <p>Only Quorate implements this interface.
 */
public interface QuorumOverrides {
    /**
     * Changes the expected votes on all members. For example, this makes a partition quorate whose other nodes are
     * known to be off. If it is used in two partitions, both can act. Votequorum rejects a number below the present
     * votes. Source: corosync-quorumtool -e.
     */
    CompletableFuture<Quorum> setExpectedVotes(int votes);

    /** Changes the votes of a known node; 0 or more. Source: corosync-quorumtool -v and -n. */
    CompletableFuture<Quorum> setVotes(NodeId node, int votes);

    /**
     * Stops all members from waiting for absent nodes, which {@code wait_for_all} requires after a start. Source: the
     * daemon's key quorum.cancel_wait_for_all.
     */
    CompletableFuture<Quorum> cancelWaitForAll();
}
