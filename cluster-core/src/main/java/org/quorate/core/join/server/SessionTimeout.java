package org.quorate.core.join.server;

import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.quorate.core.system.Resources;

/** Closes a peer's socket after a timeout. Thread-safe. */
final class SessionTimeout {
    private final Socket peer;
    private final ScheduledExecutorService timer;
    private final Runnable onKnownPeer;
    private final long beganNanos = System.nanoTime();
    private volatile boolean expired;
    private @Nullable ScheduledFuture<?> closing;

    /** @param onKnownPeer called when the peer turns out to be a member or a joining node */
    SessionTimeout(Socket peer, ScheduledExecutorService timer, Runnable onKnownPeer) {
        this.peer = peer;
        this.timer = timer;
        this.onKnownPeer = onKnownPeer;
    }

    /** Reports that the peer is a member or a joining node. */
    void setKnown() {
        onKnownPeer.run();
    }

    /** Sets the timeout, counted from the start of the connection. */
    synchronized void set(Duration timeout) {
        cancel();
        long left = timeout.toNanos() - (System.nanoTime() - beganNanos);
        try {
            closing = timer.schedule(
                    () -> {
                        expired = true;
                        Resources.closeQuietly(peer);
                    },
                    Math.max(left, 0),
                    TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopping) {
            Resources.closeQuietly(peer);
        }
    }

    /** Returns the time until the socket is closed. */
    synchronized long nanosLeft() {
        return closing == null ? 0 : closing.getDelay(TimeUnit.NANOSECONDS);
    }

    synchronized void cancel() {
        if (closing != null) closing.cancel(false);
    }

    boolean hasExpired() {
        return expired;
    }
}
