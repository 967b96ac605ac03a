package org.quorate.core.store.replica;

import org.quorate.core.store.bytes.ByteReader;
import org.quorate.core.store.bytes.ByteWriter;

/**
 * Names a membership of the group of replicas. Later views are greater, also across restarts.
 *
 * @param ring the sequence of the ring, unsigned
 * @param change 0 for the first view of the ring; grows with each change of the group in that ring
 */
public record ViewId(long ring, long change) implements Comparable<ViewId> {
    /** Before the first view. */
    public static final ViewId NONE = new ViewId(0, 0);

    public static ViewId read(ByteReader in) {
        return new ViewId(in.int64(), in.int64());
    }

    public ByteWriter writeTo(ByteWriter out) {
        return out.int64(ring).int64(change);
    }

    @Override
    public int compareTo(ViewId other) {
        int byRing = Long.compareUnsigned(ring, other.ring);
        return byRing != 0 ? byRing : Long.compareUnsigned(change, other.change);
    }

    /** Returns ring and change, such as {@code 72.0}. */
    @Override
    public String toString() {
        return Long.toUnsignedString(ring) + "." + Long.toUnsignedString(change);
    }
}
