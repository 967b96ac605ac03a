package org.quorate.quorum.qnetd;

/** An event on one connection. Events of a connection that the engine has closed are ignored. */
public sealed interface ArbiterInput {
    /** Returns the number of the connection, which is higher than that of all earlier ones. */
    long connection();

    /** A client has connected. */
    record Connected(long connection, String host, int port) implements ArbiterInput {}

    /** A frame has arrived. */
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Received(long connection, byte[] frame) implements ArbiterInput {}

    /** The client has presented a trusted certificate with this common name. */
    record Certified(long connection, String name) implements ArbiterInput {}

    /**
     * The connection has ended.
     *
     * @param isOrderly whether the client has closed it; after a reset or an error, it may not know
     */
    record Disconnected(long connection, boolean isOrderly) implements ArbiterInput {}
}
