package org.quorate.quorum.qdevice;

import org.quorate.RingId;
import org.quorate.quorum.qdevice.wire.Message;

/** An effect of the device's engine. */
public sealed interface DeviceEffect {
    /** Opens a TCP connection to the arbiter. */
    record Connect() implements DeviceEffect {}

    /** Sends a message to the arbiter. */
    record Send(Message message) implements DeviceEffect {}

    /** Starts TLS after the messages that were sent so far. */
    record StartTls() implements DeviceEffect {}

    /** Closes the connection. It must cause no further input. */
    record Disconnect() implements DeviceEffect {}

    /** Starts the heuristics, and ends any earlier run. */
    record RunHeuristics(long run) implements DeviceEffect {}

    /** Ends heuristics that have exceeded their timeout. */
    record CancelHeuristics() implements DeviceEffect {}

    /** Reports to votequorum that the device is alive, and whether its votes count. */
    record Poll(RingId ring, boolean castsVote) implements DeviceEffect {}

    /** See {@link org.quorate.spi.QuorumHost#exclusiveVote}. */
    record ExclusiveVote(RingId ring, boolean granted) implements DeviceEffect {}
}
