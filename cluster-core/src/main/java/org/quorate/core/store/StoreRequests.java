package org.quorate.core.store;

import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.Commit;
import org.quorate.StoreSnapshot;
import org.quorate.UnknownOutcomeException;
import org.quorate.core.runtime.Callbacks;
import org.quorate.core.runtime.PendingRequests;
import org.quorate.core.store.replica.ReplicaEffect.Failure;
import org.quorate.core.store.replica.ReplicaInput;
import org.quorate.core.store.tree.Outcome;
import org.quorate.core.store.tree.Tree;
import org.quorate.core.store.tree.TreeCommand;
import org.quorate.core.store.tree.TreeCommandCodec;

/**
 * The application's changes and reads that wait for the replication engine. Callbacks complete their futures, in the
 * order of the log. Thread-safe.
 */
final class StoreRequests {
    /** Maximum size of the changes that wait at the same time. */
    static final long MAX_WAITING_BYTES = 16 << 20;

    private final Consumer<ReplicaInput> engine;
    private final Callbacks callbacks;
    private final Clock clock;
    private final Supplier<String> problem;
    private final PendingRequests<Tree> waiting = new PendingRequests<>(PendingRequests.MANY, "the store");
    private final AtomicLong waitingBytes = new AtomicLong();
    private final LongAdder changes = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder timedOut = new LongAdder();

    /**
     * @param engine accepts inputs on any thread
     * @param problem returns why the store is not writable
     */
    StoreRequests(Consumer<ReplicaInput> engine, Callbacks callbacks, Clock clock, Supplier<String> problem) {
        this.engine = engine;
        this.callbacks = callbacks;
        this.clock = clock;
        this.problem = problem;
    }

    /** Sends a transaction; see {@link org.quorate.ClusterStore#commit}. */
    CompletableFuture<Commit> commit(TreeCommand change, Duration timeout) {
        return commit(TreeCommandCodec.encode(change), timeout);
    }

    /** Sends an encoded command. */
    CompletableFuture<Commit> commit(byte[] command, Duration timeout) {
        CompletableFuture<Tree> reply = new CompletableFuture<>();
        if (waitingBytes.addAndGet(command.length) > MAX_WAITING_BYTES)
            reply.completeExceptionally(new ClusterException(
                    Code.QUEUE_FULL,
                    "changes with more than " + (MAX_WAITING_BYTES >> 20)
                            + " MiB are already waiting for the store; try again later"));
        else open(reply, ticket -> new ReplicaInput.Submit(ticket, clock.millis(), timeout.toNanos(), command));
        reply.whenComplete((changed, failure) -> {
            waitingBytes.addAndGet(-command.length);
            if (failure == null) changes.increment();
        });
        return future(reply, StoreRequests::commit);
    }

    /** Returns a future that has failed. */
    <T> CompletableFuture<T> refuse(ClusterException why) {
        return callbacks.future(CompletableFuture.failedFuture(why));
    }

    private static Commit commit(Tree changed) {
        return new Commit(changed.version(), changed.time());
    }

    /** Returns a tree with everything that was committed before; see {@link org.quorate.ClusterStore#latest}. */
    CompletableFuture<StoreSnapshot> read(Duration timeout) {
        CompletableFuture<Tree> reply = new CompletableFuture<>();
        open(reply, ticket -> new ReplicaInput.Read(ticket, timeout.toNanos()));
        return future(reply, newest -> newest);
    }

    private void open(CompletableFuture<Tree> reply, LongFunction<ReplicaInput> input) {
        long ticket = waiting.open(reply);
        if (ticket > 0) engine.accept(input.apply(ticket));
    }

    private <T> CompletableFuture<T> future(CompletableFuture<Tree> reply, Function<Tree, T> result) {
        CompletableFuture<T> future = new CompletableFuture<>();
        reply.whenComplete((tree, failure) -> {
            if (failure == null) future.complete(result.apply(tree));
            else future.completeExceptionally(failure);
        });
        return callbacks.future(future);
    }

    // results, on the event loop

    /** The request has led to this tree. */
    void done(long ticket, Tree tree) {
        CompletableFuture<Tree> reply = waiting.close(ticket);
        if (reply != null) callbacks.postAlways(() -> reply.complete(tree));
    }

    /** All replicas have refused the request. */
    void refused(long ticket, Outcome.Refused refusal) {
        CompletableFuture<Tree> reply = waiting.close(ticket);
        if (reply == null) return;
        refused.increment();
        fail(reply, new ClusterException(refusal.code(), refusal.message()));
    }

    /** There is no result, or not yet. */
    void failed(long ticket, Failure failure) {
        timedOut.increment();
        String present = problem.get();
        if (failure == Failure.UNKNOWN) {
            CompletableFuture<Tree> later = new CompletableFuture<>();
            String message = "the timeout has expired, and it is not known yet whether the change was made: " + present;
            UnknownOutcomeException unknown =
                    new UnknownOutcomeException(message, future(later, StoreRequests::commit));
            fail(waiting.replace(ticket, later), unknown);
            return;
        }
        ClusterException why = failure == Failure.RESULT_LOST
                ? new ClusterException(
                        Code.OUTCOME_UNKNOWN,
                        "this node was away while the change was decided; read the entries to see whether it was made")
                : new ClusterException(Code.READ_ONLY, "the timeout has expired, and nothing was changed: " + present);
        fail(waiting.close(ticket), why);
    }

    private void fail(@Nullable CompletableFuture<Tree> reply, ClusterException why) {
        if (reply != null) callbacks.postAlways(() -> reply.completeExceptionally(why));
    }

    /** Adds the counters of changes and reads. */
    void count(Map<String, Long> counters) {
        counters.put("store.changes", changes.sum());
        counters.put("store.refused", refused.sum());
        counters.put("store.timed-out", timedOut.sum());
        counters.put("store.waiting-bytes", waitingBytes.get());
    }

    /** Fails all requests, because their replica is replaced. */
    void abandon() {
        ClusterException why = new ClusterException(
                Code.OUTCOME_UNKNOWN,
                "this node's replica of the store was replaced; read the entries to see whether the change was made");
        for (CompletableFuture<Tree> each : waiting.closeAll()) fail(each, why);
    }

    /** Fails all requests, and later ones at once. */
    void stop(ClusterException why) {
        waiting.stop(why, callbacks::postAlways);
    }
}
