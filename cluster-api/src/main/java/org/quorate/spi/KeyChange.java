package org.quorate.spi;

/**
 * A change of the key that encrypts packets, started by {@link TransportSession#beginKeyChange}. Both keys are accepted
 * until it is closed. Call the methods on the event loop.
 *
 * <p>Plug-ins may implement this interface.
 */
public interface KeyChange extends AutoCloseable {
    /**
     * Encrypts with the new key from now on.
     *
     * @throws IllegalStateException if this was called before, or the change is closed
     */
    void activate();

    /**
     * Ends the change: removes and wipes the key that is not in use. After {@link #activate}, that is the old one.
     * Before, it is the new one, which cancels the change. Idempotent.
     */
    @Override
    void close();
}
