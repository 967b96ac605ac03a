package org.quorate.core.store;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterStore;
import org.quorate.Commit;
import org.quorate.Registration;
import org.quorate.StoreListener;
import org.quorate.StoreSnapshot;
import org.quorate.StoreStatus;
import org.quorate.Transaction;
import org.quorate.core.store.tree.TreeCommand;
import org.quorate.internal.Durations;
import org.quorate.internal.StorePath;

/**
 * The store for its users, with a timeout.
 *
 * @param isForCluster whether {@link ClusterStore#CLUSTER} can be changed
 */
record StoreHandle(
        TreeHistory history,
        StoreRequests requests,
        Watches watches,
        ReplicaAdmin admin,
        boolean isForCluster,
        Duration timeout)
        implements ClusterStore {
    private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

    StoreHandle {
        if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(MAX_TIMEOUT) > 0)
            throw new IllegalArgumentException(
                    "the timeout is " + Durations.text(timeout) + " but must be above 0, up to one day");
    }

    @Override
    public ClusterStore withTimeout(Duration newTimeout) {
        return new StoreHandle(history, requests, watches, admin, isForCluster, newTimeout);
    }

    @Override
    public StoreSnapshot snapshot() {
        return history.newest();
    }

    @Override
    public CompletableFuture<StoreSnapshot> latest() {
        return requests.read(timeout);
    }

    @Override
    public CompletableFuture<Commit> commit(Transaction transaction) {
        TreeCommand command = TreeCommand.of(transaction);
        if (!isForCluster && command.concernsCluster())
            return requests.refuse(new ClusterException(
                    Code.REFUSED,
                    "\"" + CLUSTER + "\" is the configuration of the cluster; change it with ClusterAdmin or the"
                            + " commands of quorate"));
        return requests.commit(command, timeout);
    }

    @Override
    public Registration watch(String path, StoreListener listener) {
        return watch(path, OptionalLong.empty(), listener);
    }

    @Override
    public Registration watch(String path, long afterVersion, StoreListener listener) {
        return watch(path, OptionalLong.of(afterVersion), listener);
    }

    private Registration watch(String path, OptionalLong afterVersion, StoreListener listener) {
        return isForCluster
                ? watches.add(StorePath.any(path), afterVersion, listener)
                : watches.addOnceKnown(StorePath.any(path), afterVersion, listener);
    }

    @Override
    public CompletableFuture<StoreStatus> status() {
        return admin.status();
    }
}
