package org.quorate.core.protocol.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A message to a group. Function 3, 184 bytes and the payload.
 *
 * <table>
 * <caption>Layout</caption>
 * <tr><th>offset</th><th>size</th><th>field</th></tr>
 * <tr><td>0</td><td>16</td><td>header</td></tr>
 * <tr><td>16</td><td>136</td><td>name of the group</td></tr>
 * <tr><td>152</td><td>4</td><td>length of the payload</td></tr>
 * <tr><td>160</td><td>4</td><td>pid of the sender</td></tr>
 * <tr><td>168</td><td>4</td><td>node id of the sender</td></tr>
 * <tr><td>176</td><td>8</td><td>connection of the sender; only the sender uses it</td></tr>
 * <tr><td>184</td><td></td><td>payload</td></tr>
 * </table>
 *
 * @param sourceNode the node id of the sender; receivers use the one from the ring instead
 * @param sourceConnection has a meaning only for the sender
 * @param payload must not be changed. At most {@link #MAX_PAYLOAD_BYTES} for encoding; a decoded payload is a copy
 */
public record CpgMcast(GroupName group, int pid, int sourceNode, long sourceConnection, byte[] payload)
        implements CpgMessage {
    /** Longest payload that real nodes send in one message, in bytes. */
    public static final int MAX_PAYLOAD_BYTES = 1_047_552;

    static final int FUNCTION = 3;

    private static final int NAME_AT = 16;
    private static final int PAYLOAD_BYTES_AT = 152;
    private static final int PID_AT = 160;
    private static final int NODE_AT = 168;
    private static final int CONNECTION_AT = 176;
    private static final int PAYLOAD_AT = 184;

    @Override
    public byte[] encode() {
        return ByteBuffer.allocate(PAYLOAD_AT + payload.length)
                .put(header())
                .put(payload)
                .array();
    }

    /** Returns what comes before the payload, so that the payload need not be copied. */
    public byte[] header() {
        if (payload.length > MAX_PAYLOAD_BYTES) throw new IllegalArgumentException("payload: " + payload.length);
        byte[] header = new byte[PAYLOAD_AT];
        ByteBuffer out =
                MessageHeader.start(header, ServiceHeader.id(ServiceHeader.CPG, FUNCTION), PAYLOAD_AT + payload.length);
        group.encode(out);
        MessageHeader.putSlot(out, payload.length);
        MessageHeader.putSlot(out, pid);
        MessageHeader.putSlot(out, sourceNode);
        out.putLong(sourceConnection);
        return header;
    }

    static Parsed<CpgMessage> decode(ByteBuffer in, int size) {
        if (size < PAYLOAD_AT) return Parsed.malformed(DropReason.MESSAGE_SIZE);
        int payloadBytes = in.getInt(PAYLOAD_BYTES_AT);
        if (payloadBytes < 0 || payloadBytes > size - PAYLOAD_AT) return Parsed.malformed(DropReason.CPG_LENGTH);
        GroupName name = GroupName.decode(in, NAME_AT).orElse(null);
        if (name == null) return Parsed.malformed(DropReason.CPG_NAME);
        byte[] payload = new byte[payloadBytes];
        in.get(PAYLOAD_AT, payload);
        return Parsed.ok(new CpgMcast(name, in.getInt(PID_AT), in.getInt(NODE_AT), in.getLong(CONNECTION_AT), payload));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CpgMcast mcast
                && group.equals(mcast.group)
                && pid == mcast.pid
                && sourceNode == mcast.sourceNode
                && sourceConnection == mcast.sourceConnection
                && Arrays.equals(payload, mcast.payload);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * group.hashCode() + pid) + Arrays.hashCode(payload);
    }

    @Override
    public String toString() {
        return "CpgMcast[group=" + group + ", pid=" + Integer.toUnsignedString(pid) + ", sourceNode="
                + Integer.toUnsignedString(sourceNode) + ", payloadBytes=" + payload.length + "]";
    }
}
