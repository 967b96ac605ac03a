package org.quorate.core.protocol.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.quorate.RingId;

/**
 * Carries the member list of a new ring round it twice: first to collect the state of each member, then to distribute
 * it. Type 4, unicast to the next node, 41 + 28 n bytes.
 *
 * <table>
 * <caption>After the common header</caption>
 * <tr><th>offset</th><th>size</th><th>field</th></tr>
 * <tr><td>13</td><td>4</td><td>token seq: increased before every send; not used for filtering</td></tr>
 * <tr><td>17</td><td>12</td><td>id of the new ring</td></tr>
 * <tr><td>29</td><td>4</td><td>retrans flag: unused by Corosync; the number of members, from the first on, that ignore copies of a token</td></tr>
 * <tr><td>33</td><td>4</td><td>member index: the number of entries filled in, 0 to n</td></tr>
 * <tr><td>37</td><td>4</td><td>n, 1 to 384</td></tr>
 * <tr><td>41</td><td>4 n</td><td>members: node ids, ascending</td></tr>
 * <tr><td>41 + 4 n</td><td>24 n</td><td>one entry for each member, in the same order, all zero until filled in</td></tr>
 * </table>
 *
 * @param nodeId the node that sent the token on; unsigned
 * @param addresses the members, strictly ascending, without 0
 * @param entries one for each address
 */
public record CommitToken(
        int nodeId,
        int target,
        int tokenSeq,
        RingId ringId,
        int retransFlag,
        int memberIndex,
        List<Integer> addresses,
        List<CommitEntry> entries)
        implements RingMessage {
    private static final int TOKEN_SEQ_AT = 13;
    private static final int RING_ID_AT = 17;
    private static final int RETRANS_FLAG_AT = 29;
    private static final int MEMBER_INDEX_AT = 33;
    private static final int MEMBER_COUNT_AT = 37;
    private static final int MEMBERS_AT = 41;

    /** Rejects what {@link RingMessage#decode} rejects. */
    public CommitToken {
        addresses = List.copyOf(addresses);
        entries = List.copyOf(entries);
        RingLayout.requireAtMost(RingLayout.MAX_NODES, addresses, "members");
        if (addresses.isEmpty()) throw new IllegalArgumentException("a commit token without members");
        if (entries.size() != addresses.size()) {
            throw new IllegalArgumentException(entries.size() + " entries for " + addresses.size() + " members");
        }
        if (RingLayout.exceeds(memberIndex, entries.size())) {
            throw new IllegalArgumentException("member index " + memberIndex + " of " + entries.size());
        }
        if (!areAscending(addresses)) throw new IllegalArgumentException("members not ascending: " + addresses);
    }

    @Override
    public byte[] encode() {
        byte[] packet = new byte[MEMBERS_AT + (4 + CommitEntry.BYTES) * addresses.size()];
        ByteBuffer out = RingLayout.start(packet, RingLayout.TYPE_COMMIT_TOKEN, 0, nodeId, target);
        out.putInt(tokenSeq);
        RingLayout.putRingId(out, ringId);
        out.putInt(retransFlag).putInt(memberIndex).putInt(addresses.size());
        RingLayout.putNodeIds(out, addresses);
        for (CommitEntry entry : entries) entry.encode(out);
        return packet;
    }

    static Parsed<RingMessage> decode(ByteBuffer in) {
        if (in.limit() < MEMBERS_AT) return Parsed.malformed(DropReason.RING_SHORT);
        int count = in.getInt(MEMBER_COUNT_AT);
        if (RingLayout.exceeds(count, RingLayout.MAX_NODES)) return Parsed.malformed(DropReason.RING_COUNT);
        if (count == 0) return Parsed.malformed(DropReason.RING_NO_MEMBERS);
        if (in.limit() < MEMBERS_AT + (4 + CommitEntry.BYTES) * count) {
            return Parsed.malformed(DropReason.RING_TRUNCATED);
        }
        int memberIndex = in.getInt(MEMBER_INDEX_AT);
        if (RingLayout.exceeds(memberIndex, count)) return Parsed.malformed(DropReason.RING_MEMBER_INDEX);
        List<Integer> addresses = RingLayout.nodeIds(in, MEMBERS_AT, count);
        if (addresses.contains(0)) return Parsed.malformed(DropReason.RING_NODE_ID);
        if (!areAscending(addresses)) return Parsed.malformed(DropReason.RING_MEMBER_ORDER);
        List<CommitEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(CommitEntry.decode(in, MEMBERS_AT + 4 * count + CommitEntry.BYTES * i));
        }
        return Parsed.ok(new CommitToken(
                in.getInt(RingLayout.NODE_ID_AT),
                in.getInt(RingLayout.TARGET_AT),
                in.getInt(TOKEN_SEQ_AT),
                RingLayout.ringId(in, RING_ID_AT),
                in.getInt(RETRANS_FLAG_AT),
                memberIndex,
                addresses,
                entries));
    }

    /** Returns whether the addresses are strictly ascending as unsigned numbers, without 0. */
    private static boolean areAscending(List<Integer> addresses) {
        int previous = 0;
        for (int address : addresses) {
            if (Integer.compareUnsigned(address, previous) <= 0) return false;
            previous = address;
        }
        return true;
    }
}
