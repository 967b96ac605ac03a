package org.quorate.engine;

/**
 * A protocol without side effects: the same inputs always produce the same effects. Confined to its owner's event loop;
 * not thread-safe.
 *
 * <p>The caller passes the time in nanoseconds since an arbitrary start. It never decreases. The caller performs the
 * effects in the order in which they were added.
 *
 * <pre>{@code
 * engine.step(loop.nowNanos(), input, effects::add);
 * effects.forEach(this::perform);
 * alarm.setAt(engine.deadlineNanos()); // runs tick
 * }</pre>
 *
 * <p>Plug-ins may implement this interface.
 *
 * @param <I> the type of input
 * @param <E> the type of effect
 */
public interface Engine<I, E> {
    /** Processes one input at {@code nowNanos}. */
    void step(long nowNanos, I input, Effects<E> out);

    /** Processes all deadlines at or before {@code nowNanos}. Does nothing if there are none. */
    void tick(long nowNanos, Effects<E> out);

    /** Returns the next time at which {@link #tick} has work, or {@link Long#MAX_VALUE}. */
    long deadlineNanos();
}
