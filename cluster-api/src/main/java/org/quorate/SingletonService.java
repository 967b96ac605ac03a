package org.quorate;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * This node's offer to run a service; see {@link ClusterManager#singleton}. Thread-safe.
 *
 * <p>Only Quorate implements this interface.
 */
public interface SingletonService extends AutoCloseable {
    /** Returns where the service is placed, as this node knows it; see {@link LockService#holder}. */
    Optional<LeaseHolder> holder();

    /** Moves the service to the node with this name; see {@link ServiceAdmin#move}. */
    CompletableFuture<Void> moveTo(String node);

    /**
     * Completes when this offer or its node was closed and the service has stopped here. Fails if the offer was
     * rejected: like a request of {@link LockService}, or with {@link ClusterException.Code#CONFLICT} if other nodes
     * have other placement options with the same {@link SingletonOptions#revision(int)}.
     *
     * <p>A rejected offer is listed in {@link ServiceAdmin#status} and repeated every few seconds, until it is closed or
     * this node offers the service anew. Once it has been accepted, this method returns a future that no rejection fails.
     */
    CompletableFuture<Void> whenClosed();

    /**
     * Withdraws the offer. If the service runs here, it stops and moves away. A {@link MovableTask} first hands its state
     * over, as when the node is closed. Does not wait. Idempotent.
     */
    @Override
    void close();
}
