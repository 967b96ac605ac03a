package org.quorate.core.protocol.wire;

import java.nio.ByteBuffer;
import java.util.List;
import org.quorate.RingId;

/**
 * Names the members whose hosts do not answer the sender. Not part of Totem: to Corosync it is a hold cancel for a ring
 * that cannot exist, which it ignores. Type 5, to all nodes, 41 + 4 n bytes.
 *
 * <table>
 * <caption>After the common header</caption>
 * <tr><th>offset</th><th>size</th><th>field</th></tr>
 * <tr><td>13</td><td>12</td><td>zero</td></tr>
 * <tr><td>25</td><td>12</td><td>the sender's ring id</td></tr>
 * <tr><td>37</td><td>4</td><td>n, 0 to 384</td></tr>
 * <tr><td>41</td><td>4 n</td><td>silent members, ascending</td></tr>
 * </table>
 *
 * @param nodeId the sender; unsigned
 * @param target 0
 */
public record SilenceReport(int nodeId, int target, RingId ringId, List<Integer> silent) implements RingMessage {
    private static final int RING_ID_AT = 25;
    private static final int COUNT_AT = 37;
    private static final int LIST_AT = 41;

    /** Rejects more than {@link RingLayout#MAX_NODES} nodes. */
    public SilenceReport {
        silent = List.copyOf(silent);
        RingLayout.requireAtMost(RingLayout.MAX_NODES, silent, "silent members");
    }

    @Override
    public byte[] encode() {
        byte[] packet = new byte[LIST_AT + 4 * silent.size()];
        ByteBuffer out = RingLayout.start(packet, RingLayout.TYPE_HOLD_CANCEL, 0, nodeId, target);
        RingLayout.putRingId(out, RingId.NONE);
        RingLayout.putRingId(out, ringId);
        RingLayout.putNodeIds(out.putInt(silent.size()), silent);
        return packet;
    }

    /** Returns whether a packet of type 5 is a report. */
    static boolean matches(ByteBuffer in) {
        return in.limit() >= LIST_AT
                && RingLayout.ringId(in, RingLayout.HEADER_BYTES).equals(RingId.NONE);
    }

    static Parsed<RingMessage> decode(ByteBuffer in) {
        int count = in.getInt(COUNT_AT);
        if (RingLayout.exceeds(count, RingLayout.MAX_NODES)) return Parsed.malformed(DropReason.RING_COUNT);
        if (in.limit() < LIST_AT + 4 * count) return Parsed.malformed(DropReason.RING_TRUNCATED);
        return Parsed.ok(new SilenceReport(
                in.getInt(RingLayout.NODE_ID_AT),
                in.getInt(RingLayout.TARGET_AT),
                RingLayout.ringId(in, RING_ID_AT),
                RingLayout.nodeIds(in, LIST_AT, count)));
    }
}
