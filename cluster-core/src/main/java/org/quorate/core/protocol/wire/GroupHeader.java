package org.quorate.core.protocol.wire;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The start of each message: the names of the groups that it is for.
 *
 * <p>Layout: number of groups g (u16); at 2 the length of each name (g x u16); then the names, then the payload.
 *
 * <p>There are two groups: {@link #SERVICES}, whose prefix has 5 bytes, so that its payload starts at an odd offset,
 * and {@link #SYNC}. Other groups have no receiver.
 *
 * @param names decoded as ISO 8859-1
 * @param payloadOffset where the payload starts
 */
public record GroupHeader(List<String> names, int payloadOffset) {
    public static final String SERVICES = "a";
    public static final String SYNC = "sync";
    /** Most groups of an accepted message. Real senders name one. */
    public static final int MAX_GROUPS = 16;

    private static final byte[] FOR_SERVICES = prefix(SERVICES);
    private static final Parsed<GroupHeader> USUAL = Parsed.ok(new GroupHeader(List.of(SERVICES), FOR_SERVICES.length));

    public GroupHeader {
        names = List.copyOf(names);
    }

    /** Decodes the group list. */
    public static Parsed<GroupHeader> decode(ByteBuffer message, boolean littleEndian) {
        if (isForServices(message, littleEndian)) return USUAL;
        ByteBuffer in = message.slice().order(littleEndian ? LITTLE_ENDIAN : BIG_ENDIAN);
        if (in.limit() < 2) return Parsed.malformed(DropReason.PACK_GROUPS);
        int count = Short.toUnsignedInt(in.getShort(0));
        int at = 2 + 2 * count;
        if (count > MAX_GROUPS || at > in.limit()) return Parsed.malformed(DropReason.PACK_GROUPS);
        List<String> names = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int length = Short.toUnsignedInt(in.getShort(2 + 2 * i));
            if (length > in.limit() - at) return Parsed.malformed(DropReason.PACK_GROUPS);
            byte[] name = new byte[length];
            in.get(at, name);
            names.add(new String(name, ISO_8859_1));
            at += length;
        }
        return Parsed.ok(new GroupHeader(names, at));
    }

    /** Returns what comes before the payload of a message for one group, little-endian. */
    public static byte[] prefix(String name) {
        byte[] prefix = new byte[4 + name.length()];
        ByteBuffer.wrap(prefix)
                .order(LITTLE_ENDIAN)
                .putShort((short) 1)
                .putShort((short) name.length())
                .put(name.getBytes(ISO_8859_1));
        return prefix;
    }

    /** Returns whether a message is for {@link #SERVICES} alone, from a little-endian sender, as nearly all are. */
    private static boolean isForServices(ByteBuffer message, boolean littleEndian) {
        if (!littleEndian || message.remaining() < FOR_SERVICES.length) return false;
        for (int i = 0; i < FOR_SERVICES.length; i++)
            if (message.get(message.position() + i) != FOR_SERVICES[i]) return false;
        return true;
    }
}
