package org.quorate.core.protocol.wire;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import org.quorate.RingId;

/**
 * A message with a place in the order of its ring. Type 1, to all nodes, 45 bytes and a body.
 *
 * <table>
 * <caption>After the common header</caption>
 * <tr><th>offset</th><th>size</th><th>field</th></tr>
 * <tr><td>13</td><td>4</td><td>system from: originator of this envelope</td></tr>
 * <tr><td>17</td><td>4</td><td>seq: place in the order; the first message of a ring has 1</td></tr>
 * <tr><td>21</td><td>4</td><td>this seqno: the sender's own count, ignored</td></tr>
 * <tr><td>25</td><td>12</td><td>id of the ring that seq belongs to</td></tr>
 * <tr><td>37</td><td>4</td><td>0, ignored</td></tr>
 * <tr><td>41</td><td>4</td><td>guarantee, ignored: all messages are delivered in agreed order</td></tr>
 * <tr><td>45</td><td></td><td>body. encapsulated 2: a packed frame; 1: an mcast message of the old ring, in its own byte order</td></tr>
 * </table>
 *
 * <p>The record keeps the packet itself, because the ring stores messages and sends the same bytes again on request.
 * The array must not be changed. Two records are equal if their packets are.
 *
 * @param packet the whole message; owned by the holder of this record
 * @param nodeId the originator, also in a retransmitted copy; unsigned
 * @param encapsulated {@link #ENCAPSULATED} or {@link #ORDINARY}
 * @param systemFrom the originator of this envelope; unsigned
 * @param seq unsigned
 * @param ringId the ring that {@code seq} belongs to
 * @param littleEndian the byte order of the sender, and of an ordinary body
 */
public record Mcast(
        byte[] packet, int nodeId, int encapsulated, int systemFrom, int seq, RingId ringId, boolean littleEndian)
        implements RingMessage {
    /** The body is an mcast message of the old ring. */
    public static final int ENCAPSULATED = 1;
    /** The body is a packed frame. */
    public static final int ORDINARY = 2;
    /** Length of the part before the body, in bytes. */
    public static final int HEADER_BYTES = 45;
    /** Longest body of an ordinary message: it must fit into an envelope during recovery. */
    public static final int MAX_ORDINARY_BODY_BYTES = RingLayout.MAX_PACKET_BYTES - 2 * HEADER_BYTES;

    private static final int SYSTEM_FROM_AT = 13;
    private static final int SEQ_AT = 17;
    private static final int THIS_SEQNO_AT = 21;
    private static final int RING_ID_AT = 25;
    private static final int GUARANTEE_AT = 41;

    /**
     * Encodes a message to all nodes.
     *
     * @param nodeId the originator, and sender of the envelope
     * @param encapsulated {@link #ENCAPSULATED} or {@link #ORDINARY}
     * @param seq the place in the order
     * @param thisSeqno the sender's own count of all its multicasts
     * @param ringId the ring that {@code seq} belongs to
     * @param guarantee 0, or 1 if safe delivery was requested; ignored by receivers
     * @throws IllegalArgumentException if the message is longer than peers accept
     */
    public static byte[] encode(
            int nodeId, int encapsulated, int seq, int thisSeqno, RingId ringId, int guarantee, byte[] body) {
        if (encapsulated != ENCAPSULATED && encapsulated != ORDINARY) {
            throw new IllegalArgumentException("encapsulated: " + encapsulated + " is not 1 or 2");
        }
        int bytes = HEADER_BYTES + body.length;
        int limit = encapsulated == ORDINARY ? HEADER_BYTES + MAX_ORDINARY_BODY_BYTES : RingLayout.MAX_PACKET_BYTES;
        if (bytes > limit) throw new IllegalArgumentException("mcast of " + bytes + " bytes, at most " + limit);
        byte[] packet = new byte[bytes];
        System.arraycopy(body, 0, packet, HEADER_BYTES, body.length);
        return encodeHeader(nodeId, encapsulated, seq, thisSeqno, ringId, guarantee, packet);
    }

    /** The same for a packet that has its body already: fills its first {@link #HEADER_BYTES} and returns it. */
    public static byte[] encodeHeader(
            int nodeId, int encapsulated, int seq, int thisSeqno, RingId ringId, int guarantee, byte[] packet) {
        ByteBuffer out = RingLayout.start(packet, RingLayout.TYPE_MCAST, encapsulated, nodeId, 0);
        out.putInt(nodeId).putInt(seq).putInt(thisSeqno);
        RingLayout.putRingId(out, ringId);
        out.putInt(0).putInt(guarantee);
        return packet;
    }

    /** Returns a copy of the old ring's message that this one carries; empty if this is an ordinary one or has no valid content. */
    public Optional<Mcast> inner() {
        if (encapsulated != ENCAPSULATED) return Optional.empty();
        return RingMessage.decode(Arrays.copyOfRange(packet, HEADER_BYTES, packet.length))
                                instanceof Parsed.Ok<RingMessage> ok
                        && ok.value() instanceof Mcast mcast
                        && mcast.encapsulated == ORDINARY
                ? Optional.of(mcast)
                : Optional.empty();
    }

    @Override
    public int target() {
        return in().getInt(RingLayout.TARGET_AT);
    }

    /** Returns the sender's own count of all its multicasts; unsigned and without effect. */
    public int thisSeqno() {
        return in().getInt(THIS_SEQNO_AT);
    }

    /** Returns 1 if safe delivery was requested, which no node implements, else 0. */
    public int guarantee() {
        return in().getInt(GUARANTEE_AT);
    }

    /** Returns the length of the body, in bytes. */
    public int bodyBytes() {
        return packet.length - HEADER_BYTES;
    }

    /** Returns the body, read-only, in the sender's byte order. */
    public ByteBuffer body() {
        return in().position(HEADER_BYTES).slice().asReadOnlyBuffer().order(order());
    }

    /** Returns the packet itself, whatever its target and byte order are. */
    @Override
    public byte[] encode() {
        return packet;
    }

    /** Returns the packet to send again to all nodes: the original, or a copy if its target was a single node. */
    public byte[] encodeForAll() {
        if (target() == 0) return packet;
        byte[] copy = packet.clone();
        ByteBuffer.wrap(copy).putInt(RingLayout.TARGET_AT, 0);
        return copy;
    }

    static Parsed<RingMessage> decode(byte[] packet, ByteBuffer in) {
        if (in.limit() < HEADER_BYTES) return Parsed.malformed(DropReason.RING_SHORT);
        int encapsulated = in.get(RingLayout.ENCAPSULATED_AT);
        if (encapsulated != ENCAPSULATED && encapsulated != ORDINARY) {
            return Parsed.malformed(DropReason.RING_ENCAPSULATED);
        }
        return Parsed.ok(new Mcast(
                packet,
                in.getInt(RingLayout.NODE_ID_AT),
                encapsulated,
                in.getInt(SYSTEM_FROM_AT),
                in.getInt(SEQ_AT),
                RingLayout.ringId(in, RING_ID_AT),
                in.order() == LITTLE_ENDIAN));
    }

    private ByteOrder order() {
        return littleEndian ? LITTLE_ENDIAN : BIG_ENDIAN;
    }

    private ByteBuffer in() {
        return ByteBuffer.wrap(packet).order(order());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Mcast mcast && Arrays.equals(packet, mcast.packet);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(packet);
    }

    @Override
    public String toString() {
        return "Mcast[nodeId=" + Integer.toUnsignedString(nodeId) + ", encapsulated=" + encapsulated + ", systemFrom="
                + Integer.toUnsignedString(systemFrom) + ", seq=" + Integer.toUnsignedString(seq) + ", ringId=" + ringId
                + ", bodyBytes=" + bodyBytes() + "]";
    }
}
