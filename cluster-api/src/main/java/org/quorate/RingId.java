package org.quorate;

/**
 * Identifies one membership of a ring. Never reused: the sequence increases with every ring and every restart.
 *
 * @param representative lowest node id of the ring, an unsigned 32-bit number; 0 in {@link #NONE}
 * @param sequence unsigned 64-bit; printed in hexadecimal, as by Corosync's tools
 */
public record RingId(int representative, long sequence) {
    /** The ring id of a node that was never in a ring. */
    public static final RingId NONE = new RingId(0, 0);

    /** Returns the representative in decimal, a dot, and the sequence in lower-case hexadecimal: {@code 1.1a}. */
    @Override
    public String toString() {
        return Integer.toUnsignedString(representative) + "." + Long.toHexString(sequence);
    }

    // Called for each packet. The generated methods are slow until they are compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof RingId that && representative == that.representative && sequence == that.sequence;
    }

    @Override
    public int hashCode() {
        return 31 * representative + Long.hashCode(sequence);
    }
}
