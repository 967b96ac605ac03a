package org.quorate.quorum.qdevice;

import java.util.List;
import org.quorate.RingId;
import org.quorate.quorum.qdevice.wire.ListedNode;
import org.quorate.quorum.qdevice.wire.Message;

/** An input of the {@link DeviceClient}. */
public sealed interface DeviceInput {
    /** The node list and the version of the configuration, 0 for none. May be repeated without a change. */
    record Configured(List<ListedNode> nodes, long version) implements DeviceInput {}

    /** A new membership has begun its synchronisation, which waits for the next {@link DeviceEffect.Poll}. */
    record ViewStarted(RingId ring, List<ListedNode> members) implements DeviceInput {}

    /** Votequorum has finished a synchronisation, or has gained or lost quorum. */
    record Decided(boolean isQuorate, List<ListedNode> nodes) implements DeviceInput {}

    /** The TCP connection is open. */
    record Connected() implements DeviceInput {}

    /** A frame from the arbiter. */
    record Received(Message.Decoded frame) implements DeviceInput {}

    /** The connection is lost, or could not be opened. */
    record Disconnected(String why) implements DeviceInput {}

    /** The result of the {@link DeviceEffect.RunHeuristics} with this number. */
    record HeuristicsDone(long run, boolean passed) implements DeviceInput {}
}
