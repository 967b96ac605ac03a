package org.quorate.core.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The frames inside TLS: a type of one byte, a length of three, and the content. An instance decodes one direction, and
 * is not thread-safe.
 */
final class Frames {
    static final int DATA = 1;

    /** All data has been sent. */
    static final int END = 2;

    static final int ALIVE = 3;

    /** The last frame of a sender that has given up, with its reason. */
    static final int ABORT = 4;

    /** The last frame of a sender that has closed the stream after {@link #END}. */
    static final int CLOSED = 5;

    static final int MAX_REASON_CHARS = 1000;

    private final ByteBuffer header = ByteBuffer.allocate(Integer.BYTES);
    private ByteBuffer reason = ByteBuffer.allocate(0);
    private int type;
    private int missing;
    private boolean hasEnded;
    private boolean isOver;

    static ByteBuffer header(int type, int length) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, type << 24 | length);
    }

    static ByteBuffer[] abort(String why) {
        byte[] text = why.substring(0, Math.min(why.length(), MAX_REASON_CHARS)).getBytes(UTF_8);
        return new ByteBuffer[] {header(ABORT, text.length), ByteBuffer.wrap(text)};
    }

    /** Consumes {@code in} and moves its data to {@code out}. Returns false if data is waiting for room there. */
    boolean decode(ByteBuffer in, ByteBuffer out) throws ProtocolException {
        while (in.hasRemaining() && !isOver) {
            if (missing == 0) {
                move(in, header, Integer.BYTES);
                if (header.hasRemaining()) return true;
                begin(header.getInt(0));
                header.clear();
            } else if (type == ABORT) missing -= move(in, reason, missing);
            else if (out.hasRemaining()) missing -= move(in, out, missing);
            else return false;
            isOver = missing == 0 && (type == ABORT || type == CLOSED);
        }
        return true;
    }

    private void begin(int word) throws ProtocolException {
        type = word >>> 24;
        missing = word & 0xFFFFFF;
        boolean isValid = switch (type) {
            case DATA -> !hasEnded && missing <= TlsChannel.MAX_BYTES;
            case END -> !hasEnded && missing == 0;
            case ALIVE -> missing == 0;
            case ABORT -> missing <= 3 * MAX_REASON_CHARS;
            case CLOSED -> hasEnded && missing == 0;
            default -> false;
        };
        if (!isValid) throw new ProtocolException("unexpected frame of type " + type + " with " + missing + " bytes");
        if (type == END) hasEnded = true;
        if (type == ABORT) reason = ByteBuffer.allocate(missing);
    }

    /** Moves as many bytes as possible, up to {@code most}, and returns their number. */
    static int move(ByteBuffer from, ByteBuffer to, int most) {
        int count = Math.min(most, Math.min(from.remaining(), to.remaining()));
        to.put(to.position(), from, from.position(), count).position(to.position() + count);
        from.position(from.position() + count);
        return count;
    }

    /** Whether the data is complete. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether the last frame has arrived. */
    boolean isOver() {
        return isOver;
    }

    /** Returns the reason if the last frame was an abort. */
    Optional<String> abortReason() {
        return isOver && type == ABORT ? Optional.of(new String(reason.array(), UTF_8)) : Optional.empty();
    }
}
