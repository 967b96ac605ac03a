package org.quorate.cli.quickstart;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Locale;

/** The clock of the example: time since the start of the JVM, with a deadline for the whole example. */
final class ExampleClock {
    private static final Duration LIMIT = Duration.ofSeconds(55);

    private final long startNanos;

    /** Starts at the start of the JVM, or now if the JVM has been running for more than five seconds. */
    ExampleClock() {
        Duration age = Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime());
        startNanos = System.nanoTime() - (age.compareTo(Duration.ofSeconds(5)) < 0 ? age.toNanos() : 0);
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Returns the {@link System#nanoTime} after {@code limit}, or at the end of the example if that is earlier. */
    long deadlineNanos(Duration limit) {
        return Math.min(System.nanoTime() + limit.toNanos(), startNanos + LIMIT.toNanos());
    }

    /** Returns the elapsed time, such as {@code +1.234 s}. */
    String now() {
        return String.format(Locale.ROOT, "+%.3f s", elapsed().toNanos() / 1e9);
    }

    static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.2f s", duration.toNanos() / 1e9);
    }
}
