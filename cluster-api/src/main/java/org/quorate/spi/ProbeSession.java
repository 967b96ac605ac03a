package org.quorate.spi;

import java.util.Map;

/**
 * Sockets for probing links without a transport, for a host that is not a node yet. Call all methods except
 * {@link #loop} and {@link #close} on the event loop.
 *
 * <p>Plug-ins may implement this interface.
 */
public interface ProbeSession extends LinkProbes, AutoCloseable {
    /** Returns the event loop of this session. */
    EventLoop loop();

    /** Returns counters by name. Those of dropped packets begin with {@code drop.}. */
    Map<String, Long> counters();

    /** Releases the sockets and the event loop's thread. Idempotent; any thread. */
    @Override
    void close();
}
