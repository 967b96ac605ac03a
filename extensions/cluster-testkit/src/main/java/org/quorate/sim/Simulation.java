package org.quorate.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulation with one thread, one queue and one seed: the same seed always causes the same events at the same times.
 * Time is simulated nanoseconds from 0 and advances only from event to event. Events of the same time happen in the
 * order in which they were scheduled.
 *
 * <p>All random numbers must come from {@link #random}, with one stream for each purpose. So a change in one part of a
 * test does not change the numbers of the others. {@link EngineDriver} runs engines.
 */
public final class Simulation {
    /** More events than this at one time are treated as an endless loop. */
    public static final int MAX_EVENTS_AT_ONE_INSTANT = 100_000;

    /** Number of trace events in the message of a failure. */
    public static final int PRINTED_EVENTS = 100;

    private record Event(long atNanos, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atNanos != other.atNanos ? Long.compare(atNanos, other.atNanos) : Long.compare(order, other.order);
        }
    }

    private record Invariant(String name, Runnable check) {}

    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final List<Invariant> invariants = new ArrayList<>();
    private final Trace trace = new Trace();
    private final long seed;
    private long nowNanos;
    private long planned;
    private long eventCount;
    private int eventsAtThisInstant;

    /** Creates an empty simulation at time 0. */
    public Simulation(long seed) {
        this.seed = seed;
    }

    /** Returns the seed. */
    public long seed() {
        return seed;
    }

    /** Returns the current time. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the number of past events. */
    public long eventCount() {
        return eventCount;
    }

    /** Returns the trace. */
    public Trace trace() {
        return trace;
    }

    /** Creates a random stream from the seed and {@code purpose}. The same purpose always creates the same stream. */
    public RandomGenerator random(String purpose) {
        return new SplittableRandom(seed * 0x9E3779B97F4A7C15L + purpose.hashCode());
    }

    /** Schedules {@code action} for {@code atNanos}, or for now if that is in the past. */
    public void at(long atNanos, Runnable action) {
        queue.add(new Event(Math.max(atNanos, nowNanos), planned++, action));
    }

    /** Schedules {@code action} after {@code delayNanos}. */
    public void after(long delayNanos, Runnable action) {
        at(nowNanos + delayNanos, action);
    }

    /** Runs {@code check} after every event. It throws if the invariant is broken. */
    public void invariant(String name, Runnable check) {
        invariants.add(new Invariant(name, check));
    }

    /** Runs all events until {@code untilNanos}, and advances the time to it. */
    public void runTo(long untilNanos) {
        for (Event next = queue.peek(); next != null && next.atNanos <= untilNanos; next = queue.peek()) happen();
        nowNanos = Math.max(nowNanos, untilNanos);
    }

    /** Runs all events of the next {@code nanos}. */
    public void runFor(long nanos) {
        runTo(nowNanos + nanos);
    }

    /**
     * Runs until {@code goal} holds, and returns how long that took.
     *
     * @throws SimulationFailure if it does not hold within {@code withinNanos} and {@code maxEvents}, or if no events
     *     are left
     */
    public long runUntil(String goalName, BooleanSupplier goal, long withinNanos, long maxEvents) {
        return runUntil(goalName, goal, () -> "not there yet", withinNanos, maxEvents);
    }

    /** Runs until {@code goal} holds; {@code standing} describes the progress for a failure. */
    public long runUntil(
            String goalName, BooleanSupplier goal, Supplier<String> standing, long withinNanos, long maxEvents) {
        long startNanos = nowNanos;
        long startCount = eventCount;
        while (!goal.getAsBoolean()) {
            Event next = queue.peek();
            if (next == null)
                throw failure("nothing is left to happen, but not: " + goalName + "; " + standing.get(), null);
            if (next.atNanos > startNanos + withinNanos)
                throw failure(
                        "not within " + withinNanos / 1_000_000 + " ms: " + goalName + "; " + standing.get(), null);
            if (eventCount - startCount >= maxEvents)
                throw failure("not within " + maxEvents + " events: " + goalName + "; " + standing.get(), null);
            happen();
        }
        return nowNanos - startNanos;
    }

    /** Creates a failure with the seed, the time and the last events. */
    public SimulationFailure failure(String why, @Nullable Throwable cause) {
        String message = why + "\n  seed " + seed + ", " + nowNanos / 1_000_000 + " ms, event " + eventCount
                + ", last events:\n" + String.join("\n", trace.last(PRINTED_EVENTS));
        return new SimulationFailure(seed, why, message, cause);
    }

    private void happen() {
        Event next = queue.remove();
        eventsAtThisInstant = next.atNanos == nowNanos ? eventsAtThisInstant + 1 : 0;
        nowNanos = next.atNanos;
        eventCount++;
        if (eventsAtThisInstant > MAX_EVENTS_AT_ONE_INSTANT) throw failure("the time stands still", null);
        String doing = "event";
        try {
            next.action.run();
            for (Invariant invariant : invariants) {
                doing = invariant.name;
                invariant.check.run();
            }
        } catch (SimulationFailure e) {
            throw e;
        } catch (RuntimeException | AssertionError e) {
            throw failure(doing + ": " + e, e);
        }
    }
}
