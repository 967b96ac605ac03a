package org.quorate;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Locks of the whole cluster, granted in the order of their requests. They are kept in the {@link ClusterStore}, so
 * they need quorum and a majority of its replicas. Thread-safe.
 *
 * <pre>{@code
 * try (Lease lease = node.locks().acquire("billing").join()) {
 *     while (lease.isValid() && invoices.hasNext()) bill(invoices.next(), lease.fencingToken());
 * }
 * }</pre>
 *
 * <p>Leases are not reentrant: a second request of the same node or thread waits like any other, and the node logs a
 * warning if that thread holds the lock. {@link #reentrantLock} returns a lock for threads. Names follow the rules for
 * paths (see {@link Transaction}), and do not begin with {@code quorate/}. Elections and singletons are locks of their
 * name.
 *
 * <p>Requests fail with {@link ClusterException.Code#QUEUE_FULL} above 10,000 locks, 1000 waiting for one lock, or
 * 20,000 requests or 8 MiB of names and data in total; with {@link ClusterException.Code#CONFLICT} if a singleton has
 * the name; with {@link ClusterException.Code#CONFIGURATION_INVALID} if the lease time is too short for the options or
 * the watchdog is unusable; and with {@link ClusterException.Code#CLOSED} if the node stops.
 *
 * <p>Only Quorate implements this interface.
 */
public interface LockService {
    /**
     * Waits for a lock, also while the node has no quorum. {@code cancel} and {@code orTimeout} on the returned future
     * withdraw the request. A node that was cut off queues again at the end.
     *
     * <p>If a {@code get} times out or is interrupted, or a dependent stage is cancelled or times out, the request stays.
     * A grant that nobody then collects within three seconds is released and logged, and the future fails with
     * {@link ClusterException.Code#LEASE_LOST} from then on. A lease stays with a callback that has received it, and with
     * a caller that has never given up. The node cannot see a wait for another future, such as that of {@code allOf}:
     * cancel this one then.
     */
    CompletableFuture<Lease> acquire(String name, LockOptions options);

    /** Waits for a lock with {@link LockOptions#DEFAULT}. */
    default CompletableFuture<Lease> acquire(String name) {
        return acquire(name, LockOptions.DEFAULT);
    }

    /**
     * Takes a lock if it is free; empty if it is held. Fails with {@link ClusterException.Code#READ_ONLY} if the
     * cluster cannot decide that within ten seconds. A caller that stops waiting is treated as by {@link #acquire}.
     */
    CompletableFuture<Optional<Lease>> tryAcquire(String name, LockOptions options);

    /**
     * Returns the lock with this name as a {@link java.util.concurrent.locks.Lock}, without asking the cluster. It excludes
     * the leases of {@link #acquire}, too. A nested hold keeps the options of the first.
     */
    default ClusterLock reentrantLock(String name, LockOptions options) {
        throw new UnsupportedOperationException("reentrantLock");
    }

    /** Returns a lock for threads with {@link LockOptions#DEFAULT}. */
    default ClusterLock reentrantLock(String name) {
        return reentrantLock(name, LockOptions.DEFAULT);
    }

    /** Returns the holder as this node knows it. That is outdated while the node is cut off. */
    Optional<LeaseHolder> holder(String name);

    /**
     * Calls {@code action} with the present holder and then with each new one, as a callback of the node. A listener
     * that is more than 1024 changes behind skips the oldest.
     */
    Registration onHolderChange(String name, Consumer<Optional<LeaseHolder>> action);

    /**
     * Adds a listener for work that needs no lock, but must stop before the other nodes give this one up. The others
     * wait for this node as they do for a holder.
     */
    Registration addFenceListener(FenceListener listener);

    /** Returns all locks as this node knows them. */
    CompletableFuture<LockStatus> status();
}
