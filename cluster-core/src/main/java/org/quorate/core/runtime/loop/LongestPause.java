package org.quorate.core.runtime.loop;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The longest time by which the event loop was late in the last ten to twenty minutes, because of garbage collection, a
 * busy host or a stopped process. Updated on the event loop; any thread may read it.
 */
public final class LongestPause {
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** A node that has just started is still loading classes. */
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(3);

    private boolean hasRun;
    private long firstNanos;
    private long lastNanos;
    private long windowNanos;
    private volatile long currentNanos;
    private volatile long previousNanos;

    /** The loop runs now. It was due at {@code dueNanos}, which is {@link Long#MAX_VALUE} if it was idle. */
    void observe(long nowNanos, long dueNanos) {
        if (!hasRun) {
            hasRun = true;
            firstNanos = nowNanos;
            windowNanos = nowNanos;
            lastNanos = nowNanos;
        }
        if (nowNanos - windowNanos > WINDOW_NANOS) {
            previousNanos = currentNanos;
            currentNanos = 0;
            windowNanos = nowNanos;
        }
        if (dueNanos < nowNanos && lastNanos - firstNanos >= WARM_UP_NANOS)
            currentNanos = Math.max(currentNanos, nowNanos - Math.max(dueNanos, lastNanos));
        lastNanos = nowNanos;
    }

    public Duration get() {
        return Duration.ofNanos(Math.max(currentNanos, previousNanos));
    }
}
