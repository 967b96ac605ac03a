package org.quorate.engine;

/**
 * Receives an engine's effects, in the order in which the host performs them.
 *
 * <p>Plug-ins may implement this interface.
 *
 * @param <E> the engine's type of effect
 */
@FunctionalInterface
public interface Effects<E> {
    /** Appends one effect. */
    void add(E effect);
}
