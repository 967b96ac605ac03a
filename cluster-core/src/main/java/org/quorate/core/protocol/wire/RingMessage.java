package org.quorate.core.protocol.wire;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;

/**
 * A message of the Totem ring. Each message starts with the same 13 bytes:
 *
 * <table>
 * <caption>Common header</caption>
 * <tr><th>offset</th><th>size</th><th>field</th></tr>
 * <tr><td>0</td><td>2</td><td>0xC070 in the sender's byte order</td></tr>
 * <tr><td>2</td><td>1</td><td>version, 3</td></tr>
 * <tr><td>3</td><td>1</td><td>type, 0 to 5</td></tr>
 * <tr><td>4</td><td>1</td><td>encapsulated: 1 or 2 in a {@link Mcast}, else 0</td></tr>
 * <tr><td>5</td><td>4</td><td>id of the node that made the message; 0 in a leave message</td></tr>
 * <tr><td>9</td><td>4</td><td>target: 0 for all nodes, else the only node that processes it</td></tr>
 * </table>
 *
 * <p>Immutable, except for the packet inside a {@link Mcast}. The constructors reject what a peer would reject, with
 * {@link IllegalArgumentException}.
 */
public sealed interface RingMessage
        permits Token, Mcast, MergeDetect, Join, CommitToken, HoldCancel, SilenceReport, HealthReport {
    /** Returns the node that made the message; unsigned. For a token it is the last hop, for a leave message 0. */
    int nodeId();

    /** Returns 0 for all nodes, else the only node that processes the message; unsigned. */
    int target();

    /** Encodes the message, little-endian. Returns a new array, except for {@link Mcast#encode()}. */
    byte[] encode();

    /**
     * Decodes a packet. Bytes after the end of the message are ignored. Never throws.
     *
     * @param packet a {@link Mcast} keeps the array; the other messages do not
     */
    static Parsed<RingMessage> decode(byte[] packet) {
        if (packet.length < RingLayout.HEADER_BYTES) return Parsed.malformed(DropReason.RING_SHORT);
        if (packet.length > RingLayout.MAX_PACKET_BYTES) return Parsed.malformed(DropReason.RING_LONG);
        ByteBuffer in = ByteBuffer.wrap(packet).order(LITTLE_ENDIAN);
        if (in.getShort(0) != RingLayout.MAGIC) in.order(BIG_ENDIAN);
        if (in.getShort(0) != RingLayout.MAGIC) return Parsed.malformed(DropReason.RING_MAGIC);
        if (in.get(RingLayout.VERSION_AT) != RingLayout.VERSION) return Parsed.malformed(DropReason.RING_VERSION);
        return switch (in.get(RingLayout.TYPE_AT)) {
            case RingLayout.TYPE_TOKEN -> Token.decode(in);
            case RingLayout.TYPE_MCAST -> Mcast.decode(packet, in);
            case RingLayout.TYPE_MERGE_DETECT -> MergeDetect.decode(in);
            case RingLayout.TYPE_JOIN -> Join.decode(in);
            case RingLayout.TYPE_COMMIT_TOKEN -> CommitToken.decode(in);
            case RingLayout.TYPE_HOLD_CANCEL -> {
                if (!SilenceReport.matches(in)) yield HoldCancel.decode(in);
                yield HealthReport.matches(in) ? HealthReport.decode(in) : SilenceReport.decode(in);
            }
            default -> Parsed.malformed(DropReason.RING_TYPE);
        };
    }
}
