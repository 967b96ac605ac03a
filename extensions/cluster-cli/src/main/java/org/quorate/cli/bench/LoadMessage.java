package org.quorate.cli.bench;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * A message of the group benchmark. A header of 32 bytes, little-endian, contains sender, sequence number, time,
 * checksum and flags; the body follows. The C program for Corosync nodes uses the same layout, so both can share a
 * group.
 */
final class LoadMessage {
    static final int HEADER_BYTES = 32;
    /** The last message of a sender. */
    static final int END = 1;
    /** Sent before the measurement. */
    static final int WARM_UP = 2;

    private static final int MAGIC = 0x4c6f6164;
    private static final int SENDER_AT = 4;
    private static final int SEQUENCE_AT = 8;
    private static final int TIME_AT = 16;
    private static final int CHECKSUM_AT = 24;
    private static final int FLAGS_AT = 28;

    private final byte[] payload;
    private final ByteBuffer buffer;

    private LoadMessage(byte[] payload) {
        this.payload = payload;
        this.buffer = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Creates a message of {@code length} bytes with a pseudo-random body. */
    static LoadMessage make(int sender, int length) {
        byte[] payload = new byte[length];
        long value = 88_172_645_463_325_252L + sender;
        for (int at = HEADER_BYTES; at < length; at++) {
            value ^= value << 13;
            value ^= value >>> 7;
            value ^= value << 17;
            payload[at] = (byte) value;
        }
        LoadMessage message = new LoadMessage(payload);
        message.buffer.putInt(0, MAGIC).putInt(SENDER_AT, sender).putInt(CHECKSUM_AT, message.checksum());
        return message;
    }

    /** Wraps a received message without a copy. */
    static LoadMessage of(byte[] payload) {
        return new LoadMessage(payload);
    }

    /** Sets the sequence number, time and flags, and returns the bytes of the message, which are not copied. */
    byte[] stamped(long sequence, long nanos, int flags) {
        buffer.putLong(SEQUENCE_AT, sequence).putLong(TIME_AT, nanos).putInt(FLAGS_AT, flags);
        return payload;
    }

    /** Returns whether the header is valid and the checksum matches the body. */
    boolean isValid() {
        return buffer.limit() >= HEADER_BYTES && buffer.getInt(0) == MAGIC && buffer.getInt(CHECKSUM_AT) == checksum();
    }

    int sender() {
        return buffer.getInt(SENDER_AT);
    }

    long sequence() {
        return buffer.getLong(SEQUENCE_AT);
    }

    long nanos() {
        return buffer.getLong(TIME_AT);
    }

    boolean has(int flag) {
        return (buffer.getInt(FLAGS_AT) & flag) != 0;
    }

    private int checksum() {
        CRC32C crc = new CRC32C();
        crc.update(payload, HEADER_BYTES, payload.length - HEADER_BYTES);
        return (int) crc.getValue();
    }
}
