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
 * <p>Locks are not reentrant: a second request of the same node or thread waits like any other. Names follow the rules
 * for paths (see {@link Transaction}), and do not begin with {@code quorate/}. Elections and singletons are locks of
 * their name.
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
     */
    CompletableFuture<Lease> acquire(String name, LockOptions options);

    /** Waits for a lock with {@link LockOptions#DEFAULT}. */
    default CompletableFuture<Lease> acquire(String name) {
        return acquire(name, LockOptions.DEFAULT);
    }

    /**
     * Takes a lock if it is free; empty if it is held. Fails with {@link ClusterException.Code#READ_ONLY} if the
     * cluster cannot decide that within ten seconds.
     */
    CompletableFuture<Optional<Lease>> tryAcquire(String name, LockOptions options);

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
