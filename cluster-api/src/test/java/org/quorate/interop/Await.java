package org.quorate.interop;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Waits for a condition outside this JVM, and reports the state if it does not come true. It polls every 50 ms, and up to
 * 400 ms apart if polling takes long: one call of Corosync's tools costs the daemon 25 ms of processor time.
 */
public final class Await {
    private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();
    private static final long LONGEST_POLL_NANOS = Duration.ofMillis(400).toNanos();

    private Await() {}

    /**
     * Polls {@code condition} until it holds.
     *
     * @param what name of the condition for the failure
     * @param state called once, when the timeout expires
     * @return the time it took
     * @throws AssertionError with {@code what} and {@code state} if the condition does not hold in time
     */
    public static Duration until(Duration limit, String what, Supplier<String> state, BooleanSupplier condition) {
        long start = System.nanoTime();
        for (long asked = start; !condition.getAsBoolean(); asked = System.nanoTime()) {
            if (System.nanoTime() - start > limit.toNanos())
                throw new AssertionError("after " + limit.toMillis() + " ms still not: " + what + "\n" + state.get());
            rest(asked);
        }
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /**
     * Polls {@code probe} until its value satisfies {@code wanted}. Returns that value.
     *
     * @throws AssertionError with {@code what}, the last value and {@code state} if this does not happen in time
     */
    public static <T> T value(
            Duration limit, String what, Supplier<String> state, Supplier<Optional<T>> probe, Predicate<T> wanted) {
        long start = System.nanoTime();
        for (long asked = start; ; asked = System.nanoTime()) {
            Optional<T> seen = probe.get();
            if (seen.isPresent() && wanted.test(seen.get())) return seen.get();
            if (System.nanoTime() - start > limit.toNanos())
                throw new AssertionError("after " + limit.toMillis() + " ms still not: " + what + "\nlast seen: "
                        + seen.map(Object::toString).orElse("nothing") + "\n" + state.get());
            rest(asked);
        }
    }

    /**
     * Checks that {@code condition} holds during {@code span}.
     *
     * @throws AssertionError with {@code what} and {@code state} as soon as it does not
     */
    public static void holds(Duration span, String what, Supplier<String> state, BooleanSupplier condition) {
        long start = System.nanoTime();
        for (long asked = start; asked - start < span.toNanos(); asked = System.nanoTime()) {
            if (!condition.getAsBoolean()) throw new AssertionError("no longer: " + what + "\n" + state.get());
            rest(asked);
        }
    }

    /**
     * Waits for a fixed time, such as between the messages of a sender or during a measurement. Do not use it instead
     * of a condition.
     */
    public static void pass(Duration span) {
        pause(span.toNanos());
    }

    private static void rest(long askedNanos) {
        long took = System.nanoTime() - askedNanos;
        pause(Math.max(POLL_NANOS, Math.min(4 * took, LONGEST_POLL_NANOS)));
    }

    private static void pause(long nanos) {
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) LockSupport.parkNanos(left);
    }
}
