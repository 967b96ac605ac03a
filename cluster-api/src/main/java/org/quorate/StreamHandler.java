package org.quorate;

/**
 * Serves the streams that members open under one name; see {@link Streams#serve}. Each call has a thread of its own, so
 * it may block and wait for futures of its node.
 *
 * <p>Applications implement this interface.
 */
@FunctionalInterface
public interface StreamHandler {
    /**
     * Serves one stream. When this method returns, the node ends the output normally and closes the stream. When the
     * node stops, it interrupts the thread.
     *
     * <p>If this method closes the output itself, the peer sees the end only when the method returns or reads, or after
     * a second. So an exception that leaves a try-with-resources block still reaches the peer.
     *
     * @throws Exception to abort the stream; the peer gets an {@link java.io.IOException} with its message
     */
    void handle(NodeStream stream) throws Exception;
}
