package org.quorate.sim;

/**
 * A node's clock: nanoseconds since the node started, slightly fast or slow.
 *
 * @param startNanos simulated time at which the clock showed 0
 * @param ratePpm parts per million that it is fast, or slow if negative, -500,000..500,000
 */
public record SimClock(long startNanos, int ratePpm) {
    private static final long MILLION = 1_000_000;

    /** Checks the rate. */
    public SimClock {
        if (ratePpm < -500_000 || ratePpm > 500_000)
            throw new IllegalArgumentException("clock rate of " + ratePpm + " ppm is not in -500000..500000");
    }

    /** Returns the clock's time at {@code simNanos}. */
    public long local(long simNanos) {
        return scale(simNanos - startNanos, MILLION + ratePpm, MILLION);
    }

    /**
     * Returns the first simulated time at which the clock shows at least {@code localNanos}. Keeps
     * {@link Long#MAX_VALUE}.
     */
    public long instantOf(long localNanos) {
        if (localNanos == Long.MAX_VALUE) return Long.MAX_VALUE;
        long guess = startNanos + scale(localNanos, MILLION, MILLION + ratePpm);
        while (local(guess) < localNanos) guess++;
        return guess;
    }

    private static long scale(long nanos, long numerator, long denominator) {
        return nanos / denominator * numerator + nanos % denominator * numerator / denominator;
    }
}
