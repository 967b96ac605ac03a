package org.quorate.core.lease;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks for a lock, runs a term with its lease, and asks again, until it is closed. Elections, singletons and fence
 * listeners differ only in their terms. It has a thread only during a term, and does not depend on callbacks.
 * Thread-safe.
 */
final class Campaign {
    private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);

    /** The work with one lease. */
    interface Term {
        /** Returns when the work has stopped: why it cannot run on this node, or an empty text. */
        String run(LocalLease lease, StopSignal stop);
    }

    private record Round(LocalLease lease, StopSignal stop) {}

    private final Supplier<LocalLease> requests;
    private final Workers workers;
    private final Runnable pause;
    private volatile boolean hasServed;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private @Nullable Round round; // guarded by this
    private volatile boolean isClosing; // changed with the lock of this

    /** {@code pause} waits a moment, so that terms that end at once do not load the cluster. */
    Campaign(Supplier<LocalLease> requests, Workers workers, Runnable pause) {
        this.pause = pause;
        this.requests = requests;
        this.workers = workers;
    }

    synchronized void start(Term term) {
        if (round != null || isClosing)
            throw new IllegalStateException(
                    "this election already campaigns or is closed; get another one from the node");
        stand(term);
    }

    private synchronized boolean stand(Term term) {
        if (isClosing) return false;
        Round next = new Round(requests.get(), new StopSignal());
        round = next;
        next.lease.onExpiring(left -> next.stop.raise());
        next.lease.granted.thenRunAsync(() -> serve(next, term), workers).whenComplete((served, failure) -> {
            if (failure != null) failed(next.lease, term, Workers.cause(failure));
        });
        return true;
    }

    private void serve(Round own, Term term) {
        own.lease.mustMove.thenRunAsync(own.stop::raise, workers);
        own.lease.closed.thenRun(own.stop::raise);
        String failure = own.lease.isValid() && !own.stop.isRaised() ? term.run(own.lease, own.stop) : "";
        hasServed = true;
        if (own.lease.closed.isDone() && !own.lease.wasAskedToStop() && !isClosing) pause.run();
        boolean goesOn = stand(term); // first, so that the cluster does not forget a service that only this node offers
        own.lease.close(failure);
        if (!goesOn) closed.complete(null);
    }

    private void failed(LocalLease lease, Term term, Throwable failure) {
        lease.close();
        Code code = failure instanceof ClusterException known ? known.code() : Code.INTERNAL_ERROR;
        if (code == Code.LEASE_LOST || (code == Code.QUEUE_FULL && hasServed)) {
            workers.execute(() -> {
                pause.run();
                if (!stand(term)) closed.complete(null);
            });
            return;
        }
        if (code == Code.CLOSED || failure instanceof CancellationException) {
            closed.complete(null);
            return;
        }
        LOG.error("this node no longer stands for \"{}\": {}", lease.name(), failure.toString());
        closed.completeExceptionally(failure);
    }

    synchronized boolean isHeld() {
        return round != null
                && round.lease.granted.isDone()
                && !round.lease.granted.isCompletedExceptionally()
                && round.lease.isValid();
    }

    CompletableFuture<Void> whenClosed() {
        return workers.publish(closed);
    }

    /** Ends a campaign that was never started. The others learn from their request that the node has stopped. */
    synchronized void nodeClosed() {
        if (round == null) closed.complete(null);
    }

    void close() {
        Round last;
        synchronized (this) {
            isClosing = true;
            last = round;
        }
        if (last == null) closed.complete(null);
        else if (!last.lease.granted.cancel(false)) last.stop.raise();
    }
}
