package org.quorate.core.store.bytes;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorate.GroupMember;
import org.quorate.NodeId;

/**
 * Reads the fields of a {@link ByteWriter}. For malformed input, each method throws an {@link IllegalArgumentException}
 * before it allocates memory. Not thread-safe.
 */
public final class ByteReader {
    private final ByteBuffer in;

    public ByteReader(byte[] bytes) {
        this(ByteBuffer.wrap(bytes));
    }

    private ByteReader(ByteBuffer in) {
        this.in = in.order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns what {@code fields} makes of {@code bytes}; empty if they are malformed or some are left over. */
    public static <T> Optional<T> decode(byte[] bytes, Function<ByteReader, T> fields) {
        try {
            return Optional.of(new ByteReader(bytes).whole(fields));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Lets {@code fields} read all that remains. */
    public <T> T whole(Function<ByteReader, T> fields) {
        T value = fields.apply(this);
        if (in.hasRemaining()) throw new IllegalArgumentException(in.remaining() + " bytes too many");
        return value;
    }

    /** Skips the next {@code length} bytes, and returns a reader of them. */
    public ByteReader part(int length) {
        ByteBuffer part = need(length).slice(in.position(), length);
        in.position(in.position() + length);
        return new ByteReader(part);
    }

    public int remaining() {
        return in.remaining();
    }

    public int uint8() {
        return Byte.toUnsignedInt(need(1).get());
    }

    public int uint16() {
        return Short.toUnsignedInt(need(Short.BYTES).getShort());
    }

    public int int32() {
        return need(Integer.BYTES).getInt();
    }

    public long int64() {
        return need(Long.BYTES).getLong();
    }

    /** Reads 8 bytes with a number from 0 to {@code most}. */
    public long upTo(long most) {
        long number = int64();
        if (number < 0 || number > most) throw new IllegalArgumentException("number " + number);
        return number;
    }

    public boolean flag() {
        return uint8() != 0;
    }

    public byte[] bytes(int length) {
        ByteBuffer from = need(length);
        byte[] bytes = new byte[length];
        from.get(bytes);
        return bytes;
    }

    public byte[] rest() {
        return bytes(in.remaining());
    }

    public String text() {
        return new String(bytes(uint16()), StandardCharsets.UTF_8);
    }

    public UUID uuid() {
        return new UUID(int64(), int64());
    }

    public NodeId node() {
        return NodeId.of(int32());
    }

    /** Reads the number of elements in 4 bytes, and then each one, which must have at least one byte. */
    public <T> List<T> list(Supplier<T> element) {
        int count = int32();
        need(count);
        List<T> list = new ArrayList<>();
        for (int i = 0; i < count; i++) list.add(element.get());
        return list;
    }

    /** Reads a list of replicas, each with a value. */
    public <V> SortedMap<UUID, V> byReplica(Supplier<V> value) {
        SortedMap<UUID, V> all = new TreeMap<>();
        list(() -> Map.entry(uuid(), value.get())).forEach(each -> all.put(each.getKey(), each.getValue()));
        return all;
    }

    public List<GroupMember> members() {
        return list(() -> new GroupMember(node(), int32()));
    }

    public SortedMap<UUID, NodeId> voters() {
        return byReplica(this::node);
    }

    private ByteBuffer need(int bytes) {
        if (bytes < 0 || bytes > in.remaining())
            throw new IllegalArgumentException(bytes + " bytes are needed, but " + in.remaining() + " remain");
        return in;
    }
}
