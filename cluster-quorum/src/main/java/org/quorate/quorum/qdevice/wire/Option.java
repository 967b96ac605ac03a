package org.quorate.quorum.qdevice.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.RingId;

/**
 * A field of a message: u16 code, u16 length, value.
 *
 * @param <T> the type of the value
 */
public final class Option<T> {
    private static final Map<Integer, Option<?>> BY_CODE = new TreeMap<>();

    public static final Option<Integer> SEQUENCE = u32(0, "seq");
    public static final Option<String> CLUSTER_NAME =
            define(1, "cluster", in -> UTF_8.decode(in).toString(), name -> name.getBytes(UTF_8));
    public static final Option<TlsSupport> TLS = u8(2, "tls", 0, List.of(TlsSupport.values()));
    public static final Option<Boolean> CLIENT_CERTIFICATE_REQUIRED =
            u8(3, "clientCertificate", 0, List.of(false, true));
    public static final Option<List<Integer>> SUPPORTED_MESSAGES = u16List(4, "messages", code -> code, code -> code);
    public static final Option<List<Integer>> SUPPORTED_OPTIONS = u16List(5, "options", code -> code, code -> code);
    public static final Option<ErrorCode> ERROR = u16(6, "error", List.of(ErrorCode.values()));
    public static final Option<Integer> MAX_REQUEST_BYTES = u32(7, "maxRequest");
    public static final Option<Integer> MAX_REPLY_BYTES = u32(8, "maxReply");
    public static final Option<Integer> NODE_ID = u32(9, "nodeId");
    public static final Option<List<Algorithm>> SUPPORTED_ALGORITHMS = u16List(
            10, "algorithms", code -> orLast(List.of(Algorithm.values()), code), List.of(Algorithm.values())::indexOf);
    public static final Option<Algorithm> ALGORITHM = u16(11, "algorithm", List.of(Algorithm.values()));
    public static final Option<Integer> HEARTBEAT_MILLIS = u32(12, "heartbeat");
    public static final Option<RingId> RING = fixed(
            13,
            "ring",
            12,
            in -> new RingId(in.getInt(), in.getLong()),
            (out, ring) -> out.putInt(ring.representative()).putLong(ring.sequence()));
    public static final Option<Long> CONFIG_VERSION =
            fixed(14, "configVersion", 8, ByteBuffer::getLong, ByteBuffer::putLong);
    private static final Option<Integer> DATA_CENTER_ID = u32(15, "dataCenter");
    private static final Option<ListedNode.State> NODE_STATE = u8(16, "state", 1, List.of(ListedNode.State.values()));
    /** The only option that may be repeated. */
    public static final Option<ListedNode> NODE = define(17, "node", Option::readNode, Option::writeNode);

    public static final Option<ListType> LIST_TYPE = u8(18, "list", 0, List.of(ListType.values()));
    public static final Option<Vote> VOTE = u8(19, "vote", 1, List.of(Vote.values()));
    public static final Option<Boolean> QUORATE = u8(20, "quorate", 0, List.of(false, true));
    public static final Option<TieBreaker> TIE_BREAKER = tieBreaker(21, List.of(TieBreaker.Mode.values()));
    public static final Option<HeuristicsResult> HEURISTICS =
            u8(22, "heuristics", 1, List.of(HeuristicsResult.values()));
    public static final Option<Boolean> KEEP_ACTIVE_PARTITION = u8(23, "keepActive", 0, List.of(false, true));

    /** The value of {@link #SUPPORTED_OPTIONS}. */
    public static final List<Integer> CODES = List.copyOf(BY_CODE.keySet());

    private static final int HEADER_BYTES = 4;

    private final int code;
    private final String name;
    private final Function<ByteBuffer, T> reader;
    private final Function<T, byte[]> writer;

    private Option(int code, String name, Function<ByteBuffer, T> reader, Function<T, byte[]> writer) {
        this.code = code;
        this.name = name;
        this.reader = reader;
        this.writer = writer;
    }

    public int code() {
        return code;
    }

    @Override
    public String toString() {
        return name;
    }

    /** An option with its value. */
    record Field<T>(Option<T> option, T value) {
        private byte[] encode() {
            byte[] bytes = option.writer.apply(value);
            if (bytes.length > Character.MAX_VALUE)
                throw new IllegalArgumentException(option + " has " + bytes.length + " bytes; the limit is 65535");
            return ByteBuffer.allocate(HEADER_BYTES + bytes.length)
                    .putChar((char) option.code)
                    .putChar((char) bytes.length)
                    .put(bytes)
                    .array();
        }

        @Override
        public String toString() {
            return option + "=" + value;
        }
    }

    /** Ends the decoding of a message. It has no stack trace, because a peer can cause any number of them. */
    static final class InvalidException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        InvalidException(String detail) {
            super(detail, null, false, false);
        }
    }

    /** Reads the rest of {@code in}, and skips options that are not {@code wanted}. */
    static void readFields(ByteBuffer in, List<Integer> wanted, Consumer<Field<?>> out) {
        while (in.hasRemaining()) {
            if (in.remaining() < HEADER_BYTES) throw new InvalidException("truncated option header");
            int code = in.getChar();
            int length = in.getChar();
            if (length > in.remaining())
                throw new InvalidException("option " + code + " needs " + length + " bytes of " + in.remaining());
            Option<?> option = BY_CODE.get(code);
            if (option != null && wanted.contains(code)) out.accept(option.read(in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
    }

    static byte[] writeFields(List<Field<?>> fields) {
        List<byte[]> parts = fields.stream().map(field -> field.encode()).toList();
        ByteBuffer out =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(out::put);
        return out.array();
    }

    @SuppressWarnings("unchecked") // a field of this option holds a T
    List<T> valuesIn(List<Field<?>> fields) {
        List<T> values = new ArrayList<>();
        for (Field<?> field : fields) if (field.option == this) values.add((T) field.value);
        return values;
    }

    @Nullable
    T lastIn(List<Field<?>> fields) {
        List<T> values = valuesIn(fields);
        return values.isEmpty() ? null : values.get(values.size() - 1);
    }

    private Field<T> read(ByteBuffer in) {
        return new Field<>(this, reader.apply(in));
    }

    private static ListedNode readNode(ByteBuffer in) {
        List<Field<?>> fields = new ArrayList<>();
        readFields(in, List.of(NODE_ID.code, DATA_CENTER_ID.code, NODE_STATE.code), fields::add);
        Integer id = NODE_ID.lastIn(fields);
        if (id == null || id == 0) throw new InvalidException("listed node without an id");
        Integer dataCenter = DATA_CENTER_ID.lastIn(fields);
        return new ListedNode(id, dataCenter == null ? 0 : dataCenter, NODE_STATE.lastIn(fields));
    }

    private static byte[] writeNode(ListedNode node) {
        List<Field<?>> fields = new ArrayList<>();
        fields.add(new Field<>(NODE_ID, node.id()));
        if (node.dataCenterId() != 0) fields.add(new Field<>(DATA_CENTER_ID, node.dataCenterId()));
        if (node.state() != null) fields.add(new Field<>(NODE_STATE, node.state()));
        return writeFields(fields);
    }

    private static <T> Option<T> define(
            int code, String name, Function<ByteBuffer, T> reader, Function<T, byte[]> writer) {
        Option<T> option = new Option<>(code, name, reader, writer);
        BY_CODE.put(code, option);
        return option;
    }

    private static <T> Option<T> fixed(
            int code, String name, int bytes, Function<ByteBuffer, T> reader, BiConsumer<ByteBuffer, T> writer) {
        return define(
                code,
                name,
                in -> {
                    if (in.remaining() != bytes)
                        throw new InvalidException(name + " has " + in.remaining() + " bytes instead of " + bytes);
                    return reader.apply(in);
                },
                value -> {
                    ByteBuffer out = ByteBuffer.allocate(bytes);
                    writer.accept(out, value);
                    return out.array();
                });
    }

    private static Option<Integer> u32(int code, String name) {
        return fixed(code, name, 4, ByteBuffer::getInt, ByteBuffer::putInt);
    }

    private static <T> Option<T> u8(int code, String name, int first, List<T> values) {
        return fixed(
                code,
                name,
                1,
                in -> oneOf(values, first, in, name),
                (out, value) -> out.put((byte) (first + values.indexOf(value))));
    }

    private static <T> Option<T> u16(int code, String name, List<T> values) {
        return fixed(
                code,
                name,
                2,
                in -> orLast(values, in.getChar()),
                (out, value) -> out.putChar((char) values.indexOf(value)));
    }

    private static <T> Option<List<T>> u16List(
            int code, String name, Function<Integer, T> fromCode, Function<T, Integer> toCode) {
        return define(
                code,
                name,
                in -> {
                    if (in.remaining() % 2 != 0) throw new InvalidException(name + " has an odd number of bytes");
                    return in.asCharBuffer().chars().boxed().map(fromCode).toList();
                },
                values -> {
                    ByteBuffer out = ByteBuffer.allocate(2 * values.size());
                    for (T value : values) out.putShort(toCode.apply(value).shortValue());
                    return out.array();
                });
    }

    private static Option<TieBreaker> tieBreaker(int code, List<TieBreaker.Mode> modes) {
        return fixed(
                code,
                "tieBreaker",
                5,
                in -> new TieBreaker(oneOf(modes, 1, in, "tieBreaker"), in.getInt()),
                (out, tie) -> out.put((byte) (1 + modes.indexOf(tie.mode()))).putInt(tie.nodeId()));
    }

    private static <T> T oneOf(List<T> values, int first, ByteBuffer in, String name) {
        int code = Byte.toUnsignedInt(in.get());
        if (code < first || code >= first + values.size()) throw new InvalidException(name + " cannot be " + code);
        return values.get(code - first);
    }

    /** The last value stands for all unknown codes. */
    private static <T> T orLast(List<T> values, int code) {
        return values.get(Math.min(code, values.size() - 1));
    }
}
