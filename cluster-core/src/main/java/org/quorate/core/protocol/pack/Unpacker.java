package org.quorate.core.protocol.pack;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.core.protocol.wire.PackedFrame;

/**
 * Restores the messages of each sender from delivered frames. There are two sets of incomplete messages: one for frames
 * that are delivered while a membership synchronises, and one for the others. So a message can be completed although a
 * synchronisation came between its pieces. Source: totem.md 5.1.
 *
 * <p>Differs from Corosync, which skips whole frames (totem.md 5.4): here, if the beginning of a message was missed,
 * only that message is lost. The other messages in its last frame are delivered.
 */
public final class Unpacker {
    /** Longest incomplete message, in bytes. A longer one is dropped, and the sender's next message is read again. */
    public static final int MAX_ASSEMBLY_BYTES = (1 << 20) + (64 << 10);

    private final Map<Integer, Assembly> ordinary = new TreeMap<>();
    private final Map<Integer, Assembly> duringSync = new TreeMap<>();
    private boolean syncing = true;
    private long skippedFrames;

    /** Creates an unpacker in the state of a node that has just started: a synchronisation is in progress. */
    public Unpacker() {}

    /** Receives each complete message. */
    @FunctionalInterface
    public interface Sink {
        /**
         * Handles a message of {@code node}, which starts with the group header. The buffer is a read-only view of the
         * packet if the message was not split.
         */
        void message(int node, ByteBuffer message);
    }

    /**
     * Discards the incomplete messages of nodes that are not in the transitional membership. This includes nodes that
     * are in the next membership again: they start over, and their first frames would look like a continuation of a
     * missed message.
     */
    public void forget(Collection<Integer> left) {
        ordinary.keySet().removeAll(left);
        duringSync.keySet().removeAll(left);
    }

    /** A new membership starts to synchronise. */
    public void startSync() {
        syncing = true;
    }

    /** The synchronisation is complete. */
    public void finishSync() {
        syncing = false;
    }

    /**
     * Returns how many frames continued a message that was skipped, because its beginning was missed or it was too
     * long.
     */
    public long skippedFrames() {
        return skippedFrames;
    }

    /**
     * Handles the next frame of {@code node} in delivery order. Only its first part can belong to a message whose
     * beginning was missed; the other parts are always read.
     */
    public void accept(int node, PackedFrame frame, Sink sink) {
        Map<Integer, Assembly> set = syncing ? duringSync : ordinary;
        if (frame.continuation() == 0 && frame.fragmented() == 0) {
            set.remove(node);
            for (ByteBuffer whole : frame.parts()) sink.message(node, whole);
            return;
        }
        Assembly assembly = set.computeIfAbsent(node, n -> new Assembly());
        if (!assembly.isContinuedBy(frame)) assembly.begin(frame.continuation() != 0);
        if (assembly.skipping) skippedFrames++;
        int last = frame.parts().size() - 1;
        boolean endsInside = frame.fragmented() != 0;
        for (int i = 0; i < (endsInside ? last : last + 1); i++) {
            if (!assembly.skipping)
                sink.message(node, assembly.complete(frame.parts().get(i)));
            assembly.begin(false);
        }
        if (endsInside) assembly.add(frame.parts().get(last), frame.fragmented());
        else set.remove(node);
    }

    /** The incomplete message of a sender. */
    private static final class Assembly {
        private final List<ByteBuffer> pieces = new ArrayList<>();
        private int pieceBytes;
        private int lastFragment;
        /** Whether the message is skipped because its beginning was missed or it is too long. Nothing of it is kept. */
        private boolean skipping;

        boolean isContinuedBy(PackedFrame frame) {
            return frame.continuation() == lastFragment;
        }

        void begin(boolean inTheMiddle) {
            pieces.clear();
            pieceBytes = 0;
            lastFragment = 0;
            skipping = inTheMiddle;
        }

        void add(ByteBuffer piece, int fragment) {
            lastFragment = fragment;
            if (skipping) return;
            if (pieceBytes + piece.remaining() > MAX_ASSEMBLY_BYTES) {
                begin(true);
                lastFragment = fragment;
            } else if (piece.hasRemaining()) {
                pieces.add(piece);
                pieceBytes += piece.remaining();
            }
        }

        ByteBuffer complete(ByteBuffer last) {
            if (pieces.isEmpty()) return last;
            ByteBuffer whole = ByteBuffer.allocate(pieceBytes + last.remaining());
            for (ByteBuffer piece : pieces) whole.put(piece.duplicate());
            return whole.put(last.duplicate()).flip();
        }
    }
}
