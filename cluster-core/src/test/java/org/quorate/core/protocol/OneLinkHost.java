package org.quorate.core.protocol;

import org.quorate.NodeId;
import org.quorate.core.protocol.effect.NodeEffect;

/** A host with one link to each peer, and without a store and leases. It receives all effects itself. */
public interface OneLinkHost extends NodeEffect.Host, NodeEffect.Receiver {
    void send(NodeId target, byte[] packet);

    @Override
    default void send(NodeEffect.Send send) {
        switch (send.route()) {
            case ONE, ONE_AGAIN -> send(NodeId.of(send.target()), send.packet());
            case ONE_ELSEWHERE -> sendElsewhere(NodeId.of(send.target()), send.packet());
            case ALL -> sendToAll(send.packet());
            case OTHERS, OTHERS_AGAIN -> sendToOthers(send.packet());
        }
    }

    void sendToAll(byte[] packet);

    void sendToOthers(byte[] packet);

    default void sendElsewhere(NodeId target, byte[] packet) {}

    @Override
    default NodeEffect.Receiver receiver() {
        return this;
    }

    @Override
    default void orderEnded() {}

    @Override
    default void tokenAccepted(long atNanos) {}

    @Override
    default void barriersReached(int count) {}
}
