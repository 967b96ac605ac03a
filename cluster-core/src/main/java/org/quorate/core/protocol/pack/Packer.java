package org.quorate.core.protocol.pack;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.quorate.core.protocol.ring.FrameSource;
import org.quorate.core.protocol.wire.GroupHeader;
import org.quorate.core.protocol.wire.Mcast;
import org.quorate.core.protocol.wire.PackedFrame;
import org.quorate.engine.BrokenInvariantException;

/**
 * Packs messages into frames and keeps them until the ring has the token. There are two lanes: while a new membership
 * synchronises, only the sync lane is sent. Messages of the application wait, so that they are delivered in the next
 * membership.
 *
 * <p>Nothing is packed behind the last piece of a split message: a node that joined in the middle of that message
 * cannot read such a frame. Source: totem.md 5.1 to 5.3 and 2.10.
 *
 * <p>Differs from Corosync: if a membership change interrupts a split message, the whole message is sent again, after a
 * frame that makes receivers discard the pieces they have. Corosync sends only the rest. Members that come from another
 * ring cannot read that, so members of the same ring deliver different messages.
 */
public final class Packer implements FrameSource {
    /** Longest frame, in bytes: a packet of 65536 bytes without two mcast headers. */
    public static final int MAX_FRAME_BYTES = PackedFrame.MAX_BYTES;
    /** Longest message with its group header, in bytes. A Corosync node stops when a message exceeds its buffer. */
    public static final int MAX_MESSAGE_BYTES = 1_048_576 + 1024;
    /**
     * From this number of waiting bytes on, no further message of the application is accepted. It is more than the
     * messages that a node may have in flight.
     */
    public static final int MAX_WAITING_BYTES = 16 << 20;

    private static final int FRAME_HEADER_BYTES = PackedFrame.HEADER_BYTES;
    private static final int LENGTH_BYTES = PackedFrame.LENGTH_BYTES;
    private static final int MAX_PART_BYTES = PackedFrame.MAX_PART_BYTES;
    private static final int MAX_FRAGMENT_NUMBER = 255;
    /** The name of a group that no receiver has. */
    private static final String NOBODY = "-";

    private final Lane applicationLane = new Lane();
    private final Lane syncLane = new Lane();

    public Packer() {}

    /** Returns whether another message of the application may be added now. */
    public boolean hasRoom() {
        return applicationLane.waitingBytes < MAX_WAITING_BYTES;
    }

    /** Returns how many bytes of the application's messages are waiting. */
    public long waitingBytes() {
        return applicationLane.waitingBytes;
    }

    /** Adds a message of the application, joined from these arrays. It waits while a membership synchronises. */
    public void add(byte[] start, byte[]... rest) {
        applicationLane.add(start, rest);
    }

    /** Adds a message of the synchronisation, joined from these arrays. */
    public void addSync(byte[] start, byte[]... rest) {
        syncLane.add(start, rest);
    }

    /** Sends a message again from its first frame if the old membership ended in the middle of it. */
    public void restartSplitMessage() {
        applicationLane.restartSplitMessage();
    }

    /**
     * Discards the messages of a synchronisation that was interrupted. If a message was sent in part, its rest stays:
     * receivers count fragments, and would otherwise drop the next frame, which starts the new synchronisation.
     */
    public void clearSync() {
        syncLane.clear();
    }

    @Override
    public int size(boolean syncing) {
        return syncing ? syncLane.size() : syncLane.size() + applicationLane.size();
    }

    @Override
    public byte[] poll(boolean syncing) {
        return syncing || syncLane.size() > 0 ? syncLane.poll() : applicationLane.poll();
    }

    /** Frames in order. The last one is still open for more parts. */
    private static final class Lane {
        /**
         * A message for a group without members. A receiver with an incomplete message discards that one, because this
         * frame does not continue it.
         */
        private static final Closed FORGET = frame(0, 0, List.of(ByteBuffer.wrap(GroupHeader.prefix(NOBODY))));

        private final Deque<Closed> closed = new ArrayDeque<>();
        private final List<ByteBuffer> open = new ArrayList<>();
        /** Holds the parts of the open frame. Reused, so that it stays in the processor's cache. */
        private ByteBuffer staging = ByteBuffer.allocate(0);

        /** Invariant: at most one frame, and only its header if no message is open. */
        private int openBytes = FRAME_HEADER_BYTES;
        /** Invariant: never negative. */
        private long waitingBytes;
        /** The frames already sent of a message whose last piece is still waiting. */
        private final Deque<Closed> sentPieces = new ArrayDeque<>();

        /** A complete frame; {@code unfinished} if its last message continues in the next one. */
        private record Closed(byte[] packet, boolean unfinished) {
            int bytes() {
                return packet.length - Mcast.HEADER_BYTES;
            }

            /** The ring keeps a packet that it has sent, so it must not get another header. */
            Closed copy() {
                return new Closed(packet.clone(), unfinished);
            }
        }

        void add(byte[] start, byte[][] rest) {
            checkInvariants();
            int bytes = start.length;
            for (byte[] each : rest) bytes += each.length;
            if (bytes > MAX_MESSAGE_BYTES)
                throw new IllegalArgumentException("message of " + bytes + " bytes, at most " + MAX_MESSAGE_BYTES);
            waitingBytes += bytes;
            if (openBytes + LENGTH_BYTES + bytes > MAX_FRAME_BYTES) close();
            ByteBuffer message = bytes <= MAX_PART_BYTES ? stage(bytes) : ByteBuffer.allocate(bytes);
            message.put(start);
            for (byte[] each : rest) message.put(each);
            if (bytes <= MAX_PART_BYTES) {
                open.add(message.flip());
                openBytes += LENGTH_BYTES + bytes;
            } else {
                split(message.array());
            }
        }

        private void checkInvariants() {
            if (waitingBytes < 0 || openBytes > MAX_FRAME_BYTES || (open.isEmpty() && openBytes != FRAME_HEADER_BYTES))
                throw new BrokenInvariantException("the open frame has " + open.size() + " messages in " + openBytes
                        + " bytes, and " + waitingBytes + " bytes wait");
        }

        /** Returns room for the next part. If the buffer has to grow, earlier parts stay in the old one. */
        private ByteBuffer stage(int bytes) {
            int end = openBytes + bytes;
            if (staging.capacity() < end) staging = ByteBuffer.allocate(Math.min(2 * end, MAX_FRAME_BYTES));
            return staging.slice(openBytes, bytes);
        }

        private void split(byte[] message) {
            int fragment = 0;
            for (int at = 0; at < message.length; ) {
                int end = Math.min(at + MAX_PART_BYTES, message.length);
                int continuation = fragment;
                fragment = end == message.length ? 0 : fragment % MAX_FRAGMENT_NUMBER + 1;
                closed.add(frame(
                        fragment,
                        continuation,
                        List.of(ByteBuffer.wrap(message, at, end - at).slice())));
                at = end;
            }
        }

        private void close() {
            if (open.isEmpty()) return;
            closed.add(frame(0, 0, open));
            open.clear();
            openBytes = FRAME_HEADER_BYTES;
        }

        int size() {
            return closed.size() + (open.isEmpty() ? 0 : 1);
        }

        byte[] poll() {
            checkInvariants();
            if (closed.isEmpty()) close();
            Closed frame = closed.remove();
            if (frame.unfinished()) sentPieces.add(frame);
            else sentPieces.clear();
            waitingBytes = size() == 0 ? 0 : Math.max(0, waitingBytes - frame.bytes());
            return frame.packet();
        }

        void restartSplitMessage() {
            if (sentPieces.isEmpty()) return;
            while (!sentPieces.isEmpty()) {
                Closed again = sentPieces.removeLast();
                waitingBytes += again.bytes();
                closed.addFirst(again.copy());
            }
            closed.addFirst(FORGET.copy());
        }

        private static Closed frame(int fragmented, int continuation, List<ByteBuffer> parts) {
            return new Closed(
                    new PackedFrame(fragmented, continuation, parts).encode(Mcast.HEADER_BYTES), fragmented != 0);
        }

        /** Discards everything but the rest of a message that was sent in part. */
        void clear() {
            List<Closed> rest = new ArrayList<>();
            boolean continues = !sentPieces.isEmpty();
            for (Closed frame : closed) {
                if (!continues) break;
                rest.add(frame);
                continues = frame.unfinished();
            }
            closed.clear();
            closed.addAll(rest);
            open.clear();
            openBytes = FRAME_HEADER_BYTES;
            waitingBytes = 0;
            for (Closed frame : rest) waitingBytes += frame.bytes();
        }
    }
}
