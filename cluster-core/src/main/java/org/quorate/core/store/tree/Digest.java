package org.quorate.core.store.tree;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/**
 * A digest of 256 bits, which can be added and subtracted. An entry's digest is its SHA-256. A tree's is the sum
 * over its entries, so a change costs one hash for each entry that it touches.
 *
 * @param a the highest 64 bits
 * @param d the lowest 64 bits
 */
public record Digest(long a, long b, long c, long d) {
    /** The digest of a tree without entries. */
    public static final Digest ZERO = new Digest(0, 0, 0, 0);

    /** Length of {@link #bytes}. */
    public static final int BYTES = 32;

    private static final MessageDigest UNUSED = newSha256();
    private static final byte DIRECTORY = 4;
    private static final byte FILE = 8;
    private static final int HEADER_BYTES = 37;

    /**
     * Returns SHA-256 of an entry, as pmxcfs computes it for its locks: all little-endian the id (8 bytes), version
     * (8), writer (4), time (4), size (4), type (1) and parent (8), then the name and the value.
     */
    static Digest of(
            long id, long version, int writer, int seconds, long parent, String name, byte @Nullable [] value) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(id)
                .putLong(version)
                .putInt(writer)
                .putInt(seconds)
                .putInt(value == null ? 0 : value.length)
                .put(value == null ? DIRECTORY : FILE)
                .putLong(parent);
        MessageDigest sha = sha256();
        sha.update(header.array());
        sha.update(name.getBytes(StandardCharsets.UTF_8));
        if (value != null) sha.update(value);
        return of(ByteBuffer.wrap(sha.digest()));
    }

    /** Reads the 32 bytes of {@link #bytes}. */
    public static Digest of(ByteBuffer in) {
        return new Digest(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** Copying an instance is cheaper than asking the providers for one. */
    static MessageDigest sha256() {
        try {
            return (MessageDigest) UNUSED.clone();
        } catch (CloneNotSupportedException otherProvider) {
            return newSha256();
        }
    }

    private static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java runtime has SHA-256", missing);
        }
    }

    /** Returns the sum modulo 2^256. */
    Digest plus(Digest other) {
        return sum(other.a, other.b, other.c, other.d, 0);
    }

    private Digest sum(long otherA, long otherB, long otherC, long otherD, int carry) {
        long sumD = d + otherD + carry;
        long sumC = c + otherC + carry(d, otherD, sumD);
        long sumB = b + otherB + carry(c, otherC, sumC);
        return new Digest(a + otherA + carry(b, otherB, sumB), sumB, sumC, sumD);
    }

    /** Returns the carry of an addition: 1 if the highest bit of both numbers, or of one but not the sum, is set. */
    private static long carry(long x, long y, long sum) {
        return ((x & y) | ((x | y) & ~sum)) >>> 63;
    }

    /** Returns the difference modulo 2^256. */
    Digest minus(Digest other) {
        return sum(~other.a, ~other.b, ~other.c, ~other.d, 1);
    }

    /** Returns the 32 bytes, highest first. */
    public byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(a)
                .putLong(b)
                .putLong(c)
                .putLong(d)
                .array();
    }
}
