package org.quorate.quorum.qdevice.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable message: u16 type, u32 length of the rest, options. Any option may be missing; the receiver decides which
 * it needs. Options are encoded in the order in which they were added.
 *
 * <pre>{@code
 * byte[] frame = Message.of(PREINIT).with(SEQUENCE, 1).with(CLUSTER_NAME, "prod").encode();
 * }</pre>
 */
public final class Message {
    public static final int HEADER_BYTES = 6;
    /** The size, with header, up to which every peer accepts a message. */
    public static final int MAX_BYTES = 32_768;

    private final MessageType type;
    private final List<Option.Field<?>> fields;

    private Message(MessageType type, List<Option.Field<?>> fields) {
        this.type = type;
        this.fields = fields;
    }

    /** Returns a message without options. */
    public static Message of(MessageType type) {
        return new Message(type, List.of());
    }

    /** Returns a copy with the option added or replaced, or this message if {@code value} is null. */
    public <T> Message with(Option<T> option, @Nullable T value) {
        return value == null ? this : withAll(option, List.of(value));
    }

    /** Returns a copy with the option added once for each value. */
    public <T> Message withAll(Option<T> option, Collection<T> values) {
        List<Option.Field<?>> all = new ArrayList<>(fields);
        if (option != Option.NODE) all.removeIf(field -> field.option() == option);
        for (T value : values) all.add(new Option.Field<>(option, value));
        return new Message(type, all);
    }

    public MessageType type() {
        return type;
    }

    /** Returns whether all these options are present. */
    public boolean has(Option<?>... options) {
        for (Option<?> option : options) if (find(option) == null) return false;
        return true;
    }

    /** Returns the value of an option, or null if it is missing. */
    public <T> @Nullable T find(Option<T> option) {
        return option.lastIn(fields);
    }

    /** Returns the value of an option that the message {@linkplain #has has}. */
    public <T> T get(Option<T> option) {
        return Objects.requireNonNull(find(option), option.toString());
    }

    /** Returns all values of an option, in order. */
    public <T> List<T> all(Option<T> option) {
        return option.valuesIn(fields);
    }

    /** Returns the frame, with header. */
    public byte[] encode() {
        byte[] body = Option.writeFields(fields);
        return ByteBuffer.allocate(HEADER_BYTES + body.length)
                .putChar((char) type.code())
                .putInt(body.length)
                .put(body)
                .array();
    }

    /** The result of decoding a frame. */
    public sealed interface Decoded {
        /** A well-formed message. */
        record Ok(Message message) implements Decoded {}

        /**
         * An invalid message.
         *
         * @param error the arbiter's answer to it
         * @param sequence its sequence number, if that precedes the damage
         */
        record Malformed(
                ErrorCode error, String detail, @Nullable Integer sequence) implements Decoded {
            Malformed(ErrorCode error, String detail) {
                this(error, detail, null);
            }
        }
    }

    /** Decodes a frame, with header, and skips unknown options. Never throws. */
    public static Decoded decode(byte[] frame) {
        if (frame.length < HEADER_BYTES) return new Decoded.Malformed(ErrorCode.DECODING_FAILED, "truncated header");
        ByteBuffer in = ByteBuffer.wrap(frame);
        int type = in.getChar();
        long length = Integer.toUnsignedLong(in.getInt());
        if (type >= MessageType.CODES.size())
            return new Decoded.Malformed(ErrorCode.UNSUPPORTED_MESSAGE, "message type " + type);
        if (length > MAX_BYTES - HEADER_BYTES)
            return new Decoded.Malformed(ErrorCode.MESSAGE_TOO_LONG, "body of " + length + " bytes");
        if (length != in.remaining())
            return new Decoded.Malformed(
                    ErrorCode.DECODING_FAILED, "body of " + in.remaining() + " bytes instead of " + length);
        List<Option.Field<?>> fields = new ArrayList<>();
        try {
            Option.readFields(in, Option.CODES, field -> {
                if (field.option() != Option.NODE && field.option().lastIn(fields) != null)
                    throw new Option.InvalidException(field.option() + " is repeated");
                fields.add(field);
            });
            return new Decoded.Ok(new Message(MessageType.BY_CODE.get(type), fields));
        } catch (Option.InvalidException invalid) {
            return new Decoded.Malformed(
                    ErrorCode.DECODING_FAILED, String.valueOf(invalid.getMessage()), Option.SEQUENCE.lastIn(fields));
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Message that && type == that.type && fields.equals(that.fields);
    }

    @Override
    public int hashCode() {
        return Objects.hash(type, fields);
    }

    @Override
    public String toString() {
        return type + " " + fields;
    }
}
