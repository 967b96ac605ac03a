package org.quorate.core.store;

import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterStore;
import org.quorate.StoreAdmin;
import org.quorate.StoreSnapshot;
import org.quorate.StoreStatus;
import org.quorate.core.runtime.Callbacks;
import org.quorate.core.runtime.PendingRequests;
import org.quorate.core.store.db.TreeFile;
import org.quorate.core.store.replica.ReplicaInput;
import org.quorate.core.store.tree.Tree;
import org.quorate.core.store.tree.TreeEdit;
import org.quorate.core.system.OwnThread;
import org.quorate.spi.EventLoop;

/** Reports on the replica of this node and manages it, for the application. Thread-safe. */
final class ReplicaAdmin implements StoreAdmin {
    /** How long connected replicas may take to report what they have. */
    private static final long REPORT_NANOS = 5_000_000_000L;

    private static final long PAUSE_NANOS = 50_000_000L;

    private final EventLoop loop;
    private final LocalReplica replica;
    private final TreeHistory history;
    private final StoreRequests requests;
    private final Callbacks callbacks;
    private final Path directory;
    private final PendingRequests<StoreStatus> reports =
            new PendingRequests<>(PendingRequests.MANY, "the state of the store");

    /** {@code directory} is for the native library of SQLite. */
    ReplicaAdmin(
            EventLoop loop,
            LocalReplica replica,
            TreeHistory history,
            StoreRequests requests,
            Callbacks callbacks,
            Path directory) {
        this.loop = loop;
        this.replica = replica;
        this.history = history;
        this.requests = requests;
        this.callbacks = callbacks;
        this.directory = directory;
    }

    CompletableFuture<StoreStatus> status() {
        return report(this::answer);
    }

    @Override
    public CompletableFuture<StoreStatus> create() {
        return report(ticket -> {
            if (replica.hasStore()) refuse(ticket, "this node already belongs to a store");
            else found(ticket);
        });
    }

    @Override
    public CompletableFuture<StoreStatus> continueAlone() {
        return report(ticket -> {
            if (!replica.hasLog()) refuse(ticket, "this node has no replica that could continue");
            else found(ticket);
        });
    }

    private void found(long ticket) {
        found(ticket, loop.nowNanos() + REPORT_NANOS);
    }

    /** Waits until all connected replicas have reported what they have. */
    private void found(long ticket, long deadlineNanos) {
        if (replica.isServing()) {
            refuse(ticket, "a majority of the replicas is connected");
            return;
        }
        if (!replica.canFound()) {
            if (loop.nowNanos() >= deadlineNanos)
                refuse(ticket, "some connected replicas do not report what they have; try again");
            else loop.newAlarm(() -> found(ticket, deadlineNanos)).setAt(loop.nowNanos() + PAUSE_NANOS);
            return;
        }
        replica.accept(new ReplicaInput.Found(UUID.randomUUID()));
        requests.read(ClusterStore.DEFAULT_TIMEOUT)
                .whenComplete((writable, late) -> loop.execute(() -> {
                    if (late == null) answer(ticket);
                    else fail(ticket, replica.status().message());
                }));
    }

    @Override
    public CompletableFuture<StoreStatus> reset() {
        return report(ticket -> {
            if (replica.isIndispensable())
                refuse(ticket, "the other replicas are no majority, so the store needs the data of this one");
            else replica.startOver(() -> answer(ticket));
        });
    }

    /** Runs {@code task} on the event loop with a ticket, which it has to answer or refuse. */
    private CompletableFuture<StoreStatus> report(LongConsumer task) {
        CompletableFuture<StoreStatus> report = new CompletableFuture<>();
        long ticket = reports.open(report);
        if (ticket > 0) loop.execute(() -> task.accept(ticket));
        return callbacks.future(report);
    }

    private void answer(long ticket) {
        StoreStatus present = replica.status();
        reports.answer(ticket, callbacks, report -> report.complete(present));
    }

    private void refuse(long ticket, String why) {
        fail(ticket, why + "; see 'quorate store status'");
    }

    private void fail(long ticket, String message) {
        ClusterException refusal = new ClusterException(Code.REFUSED, message);
        reports.answer(ticket, callbacks, report -> report.completeExceptionally(refusal));
    }

    @Override
    public CompletableFuture<StoreSnapshot> exportTo(Path file) {
        return copy(() -> {
            if (Files.exists(file)) throw new FileAlreadyExistsException(file.toString());
            Tree newest = TreeEdit.withoutLeases(history.newest());
            TreeFile.write(file, newest, directory);
            return newest;
        });
    }

    @Override
    public CompletableFuture<StoreSnapshot> read(Path file) {
        return copy(() -> TreeFile.read(file, directory));
    }

    /** Reads or writes another file on a thread of its own. */
    private CompletableFuture<StoreSnapshot> copy(Callable<StoreSnapshot> task) {
        CompletableFuture<StoreSnapshot> copied = new CompletableFuture<>();
        OwnThread.newThread("cluster-store-copy", () -> {
                    try {
                        StoreSnapshot snapshot = task.call();
                        callbacks.postAlways(() -> copied.complete(snapshot));
                    } catch (Throwable failed) { // also a lack of memory, or of the module java.sql
                        ClusterException why =
                                new ClusterException(Code.STORAGE_FAILED, "cannot copy the store: " + failed, failed);
                        callbacks.postAlways(() -> copied.completeExceptionally(why));
                    }
                })
                .start();
        return callbacks.future(copied);
    }

    /** Fails all pending reports, and later ones at once. */
    void stop(ClusterException why) {
        reports.stop(why, callbacks::postAlways);
    }
}
