package org.quorate.core.join.server;

import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.quorate.core.system.Resources;
import org.quorate.core.system.Tasks;

/** Closes a peer's socket after a timeout. Thread-safe. */
final class SessionTimeout {
    private final Socket peer;
    private final Tasks timer;
    private final Runnable onKnownPeer;
    private final long beganNanos = System.nanoTime();
    private volatile boolean expired;
    private @Nullable Future<?> closing;
    private long endNanos = beganNanos;

    /** @param onKnownPeer called when the peer turns out to be a member or a joining node */
    SessionTimeout(Socket peer, Tasks timer, Runnable onKnownPeer) {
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
        endNanos = beganNanos + timeout.toNanos();
        closing = timer.after(Duration.ofNanos(nanosLeft()), () -> {
            expired = true;
            Resources.closeQuietly(peer);
        });
    }

    /** Returns the time until the socket is closed. */
    synchronized long nanosLeft() {
        return Math.max(0, endNanos - System.nanoTime());
    }

    synchronized void cancel() {
        if (closing != null) closing.cancel(false);
    }

    boolean hasExpired() {
        return expired;
    }
}
