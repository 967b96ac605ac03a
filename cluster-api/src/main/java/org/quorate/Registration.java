package org.quorate;

/**
 * The registration of a listener. Thread-safe.
 *
 * <p>Only Quorate implements this interface.
 */
@FunctionalInterface
public interface Registration extends AutoCloseable {
    /** Removes the listener. A call that has already begun still ends normally; no other follows. Idempotent. */
    @Override
    void close();
}
