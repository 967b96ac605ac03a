package org.quorate.spring;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** What has become of the ticks of one job on this instance. Thread-safe. */
final class JobRecord {
    enum Skip {
        NOT_DUE,
        RUNNING,
        NO_QUORUM,
        UNDECIDED
    }

    private static final long WARN_AGAIN_NANOS = Duration.ofMinutes(1).toNanos();

    final LongAdder runs = new LongAdder();
    final LongAdder failures = new LongAdder();
    final Map<Skip, LongAdder> skips = new EnumMap<>(Skip.class);
    private long warnedNanos = System.nanoTime() - WARN_AGAIN_NANOS;

    JobRecord() {
        for (Skip each : Skip.values()) skips.put(each, new LongAdder());
    }

    void skipped(Skip why) {
        skips.computeIfAbsent(why, same -> new LongAdder()).increment();
    }

    /** Returns true once a minute. */
    synchronized boolean mayWarn() {
        long now = System.nanoTime();
        if (now - warnedNanos < WARN_AGAIN_NANOS) return false;
        warnedNanos = now;
        return true;
    }
}
