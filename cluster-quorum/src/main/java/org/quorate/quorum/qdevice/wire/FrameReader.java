package org.quorate.quorum.qdevice.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Cuts the stream of one connection into frames. It holds at most {@link Message#MAX_BYTES}. Not thread-safe. */
public final class FrameReader {
    private final ByteBuffer header = ByteBuffer.allocate(Message.HEADER_BYTES);
    private byte[] frame = header.array();
    private long bodyBytesRead;

    /**
     * Consumes {@code in} up to the end of the next frame, and no further: TLS may start there.
     *
     * @return the frame for {@link Message#decode}, or null if {@code in} ran out first. The body of a frame that is too
     *     long is skipped; its header alone decodes as {@link ErrorCode#MESSAGE_TOO_LONG}.
     */
    public byte @Nullable [] next(ByteBuffer in) {
        while (header.hasRemaining() && in.hasRemaining()) header.put(in.get());
        if (header.hasRemaining()) return null;
        long bodyBytes = Integer.toUnsignedLong(header.getInt(2));
        int count = (int) Math.min(in.remaining(), bodyBytes - bodyBytesRead);
        boolean fits = Message.HEADER_BYTES + bodyBytes <= Message.MAX_BYTES;
        if (fits) append(in, count);
        else in.position(in.position() + count);
        bodyBytesRead += count;
        if (bodyBytesRead < bodyBytes) return null;

        byte[] complete = Arrays.copyOf(frame, Message.HEADER_BYTES + (fits ? (int) bodyBytes : 0));
        frame = header.clear().array();
        bodyBytesRead = 0;
        return complete;
    }

    /** Grows with the bytes received, not with the length announced. */
    private void append(ByteBuffer in, int count) {
        int offset = Message.HEADER_BYTES + (int) bodyBytesRead;
        if (offset + count > frame.length)
            frame = Arrays.copyOf(frame, Math.min(2 * (offset + count), Message.MAX_BYTES));
        in.get(frame, offset, count);
    }
}
