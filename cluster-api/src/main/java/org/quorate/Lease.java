package org.quorate;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One holding of a lock. The cluster's token renews it, without a message or a write. It belongs to no thread.
 * Thread-safe.
 *
 * <p>Call {@link #isValid} before each effect, pass {@link #fencingToken} to resources that can check it, and call
 * {@link #verify} before what cannot be undone. Always {@link #close} a lease when its work has stopped, even if it has
 * expired.
 *
 * <p>Only Quorate implements this interface.
 */
public interface Lease extends AutoCloseable {
    /** Returns the name of the lock. */
    String name();

    /**
     * Returns a positive number that is greater than those of all earlier leases of this cluster. A resource that
     * rejects lower tokens than it has seen never obeys two holders. Tokens also grow after the store was restored or
     * created again, unless the wall clocks were set back.
     */
    long fencingToken();

    /** Whether the holder may act. Reads memory and the monotonic clock only. Once false, it stays false. */
    default boolean isValid() {
        return !remaining().isZero();
    }

    /** Returns how long the lease lasts if it is not renewed again; zero if it has ended. */
    Duration remaining();

    /**
     * Completes if the lock was still held at some moment after this call. Relies on no clock, and takes as long as
     * {@link ClusterStore#latest}. Fails with {@link ClusterException.Code#LEASE_LOST} if the lease has ended, or
     * like that method.
     */
    CompletableFuture<Void> verify();

    /** Completes when the lease has ended, for whatever reason. */
    CompletableFuture<LeaseEnd> whenEnded();

    /**
     * Calls {@code action} once when the holder has to stop its work and close the lease, with the time that is left:
     * {@link LockOptions#stopTime} before the lease expires, when the node is being closed, or with zero if the lease
     * has ended without warning. Each action runs on a thread of its own, even if the node or its callbacks hang. It is
     * not called after {@link #close}.
     */
    Registration onExpiring(Consumer<Duration> action);

    /**
     * Like {@link #close}, and completes when the cluster has freed the lock. Fails with
     * {@link ClusterException.Code#READ_ONLY} if that takes ten seconds; the node keeps trying.
     */
    CompletableFuture<Void> release();

    /** Ends the lease and gives the lock back. Does not wait. Idempotent. */
    @Override
    void close();
}
