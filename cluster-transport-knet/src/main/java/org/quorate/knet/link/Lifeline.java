package org.quorate.knet.link;

/**
 * Decides from an idle TCP connection to the peer's end of one link whether that end is closed. Unlike {@link
 * IcmpCheck}, it does not depend on the kernel's rate limit for errors.
 *
 * <p>Rule: the peer has closed the connection in order, its port then refuses a new one, and nothing arrives over the
 * link for a round after a ping. A paused process keeps the connection. A peer that never listens, or a firewall that
 * rejects, only refuses; a refusal while the connection seems open makes it count as lost.
 *
 * <p>The connection is opened when the link comes up, and is replaced before firewalls forget it.
 */
final class Lifeline {
    /** Below the idle timeouts of common firewalls, which start at four minutes. */
    static final long RENEW_NANOS = 115_000_000_000L;

    private static final long FIRST_RETRY_NANOS = 1_000_000_000L;
    /** The time for the answer to a ping, in addition to two round trips. */
    private static final long ROUND_NANOS = 50_000_000L;
    /** Enough for a lost probe, and for packets of the ended process that are read late. */
    private static final int MAX_ROUNDS = 6;

    private static final long NEVER = Long.MAX_VALUE;

    /** What the link has to do. */
    enum Action {
        NONE,
        /** Probe the port, and send a ping. */
        ASK,
        /** Take the link down, because the peer's port is closed. */
        GIVE_UP
    }

    private boolean open;
    private long connectAt = Long.MIN_VALUE;
    private long retryNanos = FIRST_RETRY_NANOS;

    private long roundAt = NEVER;
    private int rounds;
    private boolean refused;
    private long receivedAtRound;

    /** Returns whether to open a connection now, in place of the present one. */
    boolean takeDue(long nowNanos) {
        if (nowNanos < connectAt) return false;
        if (open) retryNanos = FIRST_RETRY_NANOS; // only one that has lasted ends the backoff
        open = false;
        connectAt = nowNanos + retryNanos;
        retryNanos = Math.min(2 * retryNanos, RENEW_NANOS);
        return true;
    }

    void changed(long nowNanos, LifelineEvent event) {
        if (event == LifelineEvent.OPENED) {
            open = true;
            connectAt = nowNanos + RENEW_NANOS;
        } else if (open) {
            lose(nowNanos);
            if (event == LifelineEvent.BROKEN) return;
            roundAt = nowNanos;
            rounds = 0;
            refused = false;
        }
    }

    /** Records that the peer's port has refused a probe. */
    void refused(long nowNanos) {
        if (open) lose(nowNanos);
        refused = true;
    }

    private void lose(long nowNanos) {
        open = false;
        connectAt = nowNanos + retryNanos;
    }

    /** Must be called at {@link #deadlineNanos}, with the number of packets that the link has received. */
    Action tick(long nowNanos, long received, long latencyNanos) {
        if (nowNanos < roundAt) return Action.NONE;
        roundAt = NEVER;
        if (rounds > 0 && refused && received == receivedAtRound) return Action.GIVE_UP;
        if (++rounds > MAX_ROUNDS) return Action.NONE;
        receivedAtRound = received;
        roundAt = nowNanos + ROUND_NANOS + 2 * latencyNanos;
        return Action.ASK;
    }

    long deadlineNanos() {
        return roundAt;
    }

    /** Forgets everything, because the link went down: another program may answer next. */
    void forget() {
        open = false;
        connectAt = Long.MIN_VALUE;
        retryNanos = FIRST_RETRY_NANOS;
        roundAt = NEVER;
    }
}
