package org.quorate.knet.link;

/**
 * Knows whether the peer's host answers probes over one link while all is well. If it does not, a firewall drops them,
 * and a missing answer means nothing. The check is repeated, because firewall rules change.
 */
final class HostCheck {
    private static final long FIRST_RETRY_NANOS = 1_000_000_000L;
    private static final long INTERVAL_NANOS = 30_000_000_000L;
    /** Long enough for two retries of a lost probe. */
    private static final long VALID_NANOS = INTERVAL_NANOS + 10_000_000_000L;

    private long dueAt = Long.MIN_VALUE;
    private long retryNanos = FIRST_RETRY_NANOS;
    private long validUntil = Long.MIN_VALUE;

    /** Returns whether to send a probe now. */
    boolean takeDue(long nowNanos) {
        if (nowNanos < dueAt) return false;
        dueAt = nowNanos + retryNanos;
        retryNanos = Math.min(2 * retryNanos, INTERVAL_NANOS);
        return true;
    }

    void answered(long nowNanos) {
        dueAt = nowNanos + INTERVAL_NANOS;
        retryNanos = FIRST_RETRY_NANOS;
        validUntil = nowNanos + VALID_NANOS;
    }

    /** Returns whether a running host would answer a probe. */
    boolean expectsAnswer(long nowNanos) {
        return nowNanos < validUntil;
    }
}
