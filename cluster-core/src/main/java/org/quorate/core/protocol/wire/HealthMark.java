package org.quorate.core.protocol.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;

/**
 * Eight bytes after a {@link Join} or a {@link MergeDetect}, which show that the sender has the rules of health: the
 * letters {@code QHR1}, then the digest of its node list (u32, little-endian). Not part of Totem. Corosync and earlier
 * releases ignore what follows a message.
 */
public final class HealthMark {
    private static final int BYTES = 8;
    /** Above all node ids, so the last ids of a plain join cannot be taken for it. */
    private static final int MAGIC = 0x31524851;

    private HealthMark() {}

    /** Returns a join or a merge detect with the mark, and any other packet of this node as it is. */
    public static byte[] append(byte[] packet, int digest) {
        byte type = packet[RingLayout.TYPE_AT];
        if (type != RingLayout.TYPE_JOIN && type != RingLayout.TYPE_MERGE_DETECT) return packet;
        byte[] marked = Arrays.copyOf(packet, packet.length + BYTES);
        ByteBuffer.wrap(marked, packet.length, BYTES)
                .order(LITTLE_ENDIAN)
                .putInt(MAGIC)
                .putInt(digest);
        return marked;
    }

    /** Returns the digest in the mark of a well-formed join or merge detect; empty if it has no mark. */
    public static OptionalInt read(byte[] packet) {
        ByteBuffer in = ByteBuffer.wrap(packet, packet.length - BYTES, BYTES).order(LITTLE_ENDIAN);
        return in.getInt() == MAGIC ? OptionalInt.of(in.getInt()) : OptionalInt.empty();
    }
}
