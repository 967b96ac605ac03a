package org.quorate;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Elects one leader among the nodes that campaign; the others stand by in the order of their arrival. A node that does
 * not campaign observes. Thread-safe.
 *
 * <pre>{@code
 * node.election("scheduler").campaign(lease -> {
 *     while (lease.isValid()) dispatch(jobs.take(), lease.fencingToken());
 * });
 * }</pre>
 *
 * <p>Only Quorate implements this interface.
 */
public interface LeaderElection extends AutoCloseable {
    /** Returns the leader as this node knows it; see {@link LockService#holder}. */
    Optional<LeaseHolder> leader();

    /** Whether this object's campaign has a valid lease. */
    boolean isLeader();

    /** Calls {@code action} with the present leader and each new one, until this election is closed. */
    Registration onLeaderChange(Consumer<Optional<LeaseHolder>> action);

    /**
     * Runs {@code task} whenever this node is elected, and stands again after each term until {@link #close}. Returns
     * this election.
     *
     * @throws IllegalStateException if it already campaigns, or is closed
     */
    LeaderElection campaign(LeaderTask task);

    /**
     * Completes when this election or its node was closed and the task has returned. Fails if the campaign was
     * rejected, like a request of {@link LockService}.
     *
     * <p>A rejected campaign is repeated every few seconds, until it is closed or this node campaigns anew for its name.
     * Once it has been accepted, this method returns a future that no rejection fails.
     */
    CompletableFuture<Void> whenClosed();

    /** Interrupts the task, and resigns when it has returned. Does not wait. Idempotent. */
    @Override
    void close();
}
