package org.quorate.core.runtime.loop;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.quorate.engine.Effects;

/**
 * The engine's effects, performed in the order in which they were added. While one effect is not durable, the next ones
 * wait. Effects that are added while the queue drains are performed by the same call of {@link #drain}. Confined to the
 * event loop.
 *
 * @param <E> the engine's type of effect
 */
public final class EffectQueue<E> implements Effects<E> {
    /**
     * Maximum number of held effects. The ring continues without a silent node within seconds, so more effects mean
     * that the disk hangs.
     */
    public static final int MAX_HELD = 16_384;

    private final ArrayDeque<E> waiting = new ArrayDeque<>();
    private boolean held;
    private boolean draining;
    private boolean overflowed;

    /** Appends an effect. If {@link #MAX_HELD} effects are held already, drops it and sets {@link #hasOverflowed}. */
    @Override
    public void add(E effect) {
        if (held && waiting.size() >= MAX_HELD) overflowed = true;
        else waiting.add(effect);
    }

    /** Performs effects until none is left or {@code host} has called {@link #hold}. */
    void drain(Consumer<E> host) {
        if (draining) return;
        draining = true;
        try {
            while (!held) {
                E next = waiting.poll();
                if (next == null) return;
                host.accept(next);
            }
        } finally {
            draining = false;
        }
    }

    /** Holds all further effects until {@link #release}. */
    void hold() {
        held = true;
    }

    /** Lets the next {@link #drain} perform effects again. */
    void release() {
        held = false;
    }

    /** Drops all effects when the node stops. */
    void clear() {
        waiting.clear();
    }

    boolean hasOverflowed() {
        return overflowed;
    }

    int size() {
        return waiting.size();
    }
}
