package org.quorate.quorum.qnetd;

import java.util.List;
import org.quorate.quorum.qdevice.wire.Message;

/** A test's connection to an arbiter, simulated or real. */
interface Line extends AutoCloseable {
    void write(byte[] bytes);

    /** Returns all frames that the arbiter has sent since the last call, once it has handled what was written. */
    List<byte[]> frames();

    /** Returns once the arbiter has noticed. */
    @Override
    void close();

    default void send(Message... messages) {
        for (Message message : messages) write(message.encode());
    }

    default List<Message> received() {
        return frames().stream().map(Line::decode).toList();
    }

    /** Returns all that arrives in response. */
    default List<Message> ask(Message... messages) {
        send(messages);
        return received();
    }

    static Message decode(byte[] frame) {
        return ((Message.Decoded.Ok) Message.decode(frame)).message();
    }
}
