package org.quorate.core.protocol.wire;

import org.quorate.RingId;

/**
 * The order of sequence numbers, token numbers and arus: unsigned 32-bit numbers that roll over.
 *
 * <p>If either number is above 0x80000000, 0x10000 is first subtracted from both, modulo 2^32. Then they are compared
 * as unsigned numbers. So a number shortly after the roll-over comes after one shortly before it, if they are less than
 * 0x10000 apart. All members must use this rule with all its consequences: 0 is <em>not</em> less than 0xFFFFFFFF, and
 * the aru of a ring's first token depends on that.
 */
public final class SequenceNumbers {
    private static final int HALF = 0x8000_0000;
    private static final int SHIFT = 0x1_0000;

    private SequenceNumbers() {}

    /** Returns whether {@code a} comes before {@code b}. */
    public static boolean lessThan(int a, int b) {
        return compare(a, b) < 0;
    }

    /** Returns whether {@code a} comes before {@code b} or is equal. */
    public static boolean lessOrEqual(int a, int b) {
        return compare(a, b) <= 0;
    }

    private static int compare(int a, int b) {
        boolean shifted = Integer.compareUnsigned(a, HALF) > 0 || Integer.compareUnsigned(b, HALF) > 0;
        return shifted ? Integer.compareUnsigned(a - SHIFT, b - SHIFT) : Integer.compareUnsigned(a, b);
    }

    /** Returns whether the sequence of {@code ring} is above that of {@code former}: without a sign, or after a wrap. */
    public static boolean isLaterRing(RingId ring, RingId former) {
        return Long.compareUnsigned(ring.sequence(), former.sequence()) > 0 || ring.sequence() - former.sequence() > 0;
    }
}
