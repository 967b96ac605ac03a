package org.quorate.core.store.replica;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.quorate.core.store.replica.ReplicaMessage.Append;
import org.quorate.core.store.replica.ReplicaMessage.Body;
import org.quorate.core.store.replica.ReplicaMessage.Doubt;
import org.quorate.core.store.replica.ReplicaMessage.Entries;
import org.quorate.core.store.replica.ReplicaMessage.Newer;
import org.quorate.core.store.replica.ReplicaMessage.Report;
import org.quorate.core.store.replica.ReplicaMessage.SnapshotEnd;
import org.quorate.core.store.replica.ReplicaMessage.SnapshotPiece;

/**
 * The binary form of a {@link ReplicaMessage}. Little-endian. The part before the kind is the same in all versions.
 *
 * <table>
 * <caption>Layout</caption>
 * <tr><th>offset</th><th>size</th><th>field</th></tr>
 * <tr><td>0</td><td>1</td><td>version of the format: 1</td></tr>
 * <tr><td>1</td><td>1</td><td>bits 0 to 6: newest {@link Rules} that the sender knows; bit 7: it allows a direct view</td></tr>
 * <tr><td>2</td><td>16</td><td>store</td></tr>
 * <tr><td>18</td><td>16</td><td>view</td></tr>
 * <tr><td>34</td><td>1</td><td>kind: 1 report, 2 append, 3 snapshot piece, 4 end of snapshot, 5 entries; from 6: {@link DirectMessageCodec}</td></tr>
 * <tr><td>35</td><td></td><td>the fields of the record, in its order. Lists begin with their length in 4 bytes</td></tr>
 * </table>
 *
 * <p>A {@link Doubt} is a report in whose view the highest bit of the change is set. A release that does not know it
 * takes it for a message of another view, which it ignores.
 */
final class ReplicaMessageCodec {
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 35;

    private static final byte REPORT = 1;
    private static final byte APPEND = 2;
    private static final byte SNAPSHOT_PIECE = 3;
    private static final byte SNAPSHOT_END = 4;
    private static final byte ENTRIES = 5;

    private static final long DOUBT = Long.MIN_VALUE;
    private static final int ALLOWS_DIRECT = 0x80;
    private static final int NUMBER_BYTES = 16 + 8;

    private ReplicaMessageCodec() {}

    static byte[] encode(ReplicaMessage message) {
        if (message.body() instanceof Doubt doubt)
            return encode(message.with(toggleDoubt(message.view()), doubt.report()));
        byte[] bytes = new byte[HEADER_BYTES + bytes(message.body())];
        ByteBuffer out = Fields.of(bytes).put(VERSION).put((byte)
                (message.rules() | (message.allowsDirect() ? ALLOWS_DIRECT : 0)));
        Fields.put(out, message.store());
        Fields.put(out, message.view());
        write(out, message.body());
        return bytes;
    }

    private static ViewId toggleDoubt(ViewId view) {
        return new ViewId(view.ring(), view.change() ^ DOUBT);
    }

    private static int bytes(Body body) {
        if (body instanceof DirectMessage direct) return DirectMessageCodec.bytes(direct);
        if (body instanceof Report report) {
            Electorate electorate = report.electorate();
            return 16 + 16 + 3 * 8 + Fields.bytes(electorate.voters()) + Fields.bytes(electorate.former()) + 8 + 1;
        }
        if (body instanceof Append append) return LogEntryCodec.bytes(append.entry());
        if (body instanceof SnapshotPiece next) return 16 + next.piece().length;
        if (body instanceof SnapshotEnd end) {
            Checkpoint checkpoint = end.checkpoint();
            int numbers = 4 + NUMBER_BYTES * checkpoint.lastNumbers().size();
            return 16 + 8 + Fields.bytes(checkpoint.voters()) + numbers + Fields.bytes(checkpoint.members());
        }
        int bytes = 16 + 4;
        if (body instanceof Entries next) for (LogEntry entry : next.entries()) bytes += 4 + LogEntryCodec.bytes(entry);
        return bytes;
    }

    private static void write(ByteBuffer out, Body body) {
        if (body instanceof DirectMessage direct) {
            DirectMessageCodec.write(out, direct);
        } else if (body instanceof Report report) {
            Fields.put(out.put(REPORT), report.replica());
            Fields.put(out, report.epoch());
            out.putLong(report.length()).putLong(report.applied()).putLong(report.digest());
            Fields.put(out, report.electorate().voters());
            Fields.put(out, report.electorate().former());
            out.putLong(report.electorate().changedAt()).put((byte) (report.mayContinueAlone() ? 1 : 0));
        } else if (body instanceof Append append) {
            LogEntryCodec.write(out.put(APPEND), append.entry());
        } else if (body instanceof SnapshotPiece next) {
            Fields.put(out.put(SNAPSHOT_PIECE), next.receiver());
            out.put(next.piece());
        } else if (body instanceof SnapshotEnd end) {
            Fields.put(out.put(SNAPSHOT_END), end.receiver());
            Fields.put(
                    out.putLong(end.checkpoint().position()), end.checkpoint().voters());
            out.putInt(end.checkpoint().lastNumbers().size());
            end.checkpoint().lastNumbers().forEach((replica, number) -> {
                Fields.put(out, replica);
                out.putLong(number);
            });
            Fields.put(out, end.checkpoint().members());
        } else if (body instanceof Entries next) {
            Fields.put(out.put(ENTRIES), next.receiver());
            out.putInt(next.entries().size());
            for (LogEntry entry : next.entries()) LogEntryCodec.write(out.putInt(LogEntryCodec.bytes(entry)), entry);
        } else {
            throw new IllegalArgumentException("cannot send " + body);
        }
    }

    /** Decodes a message; empty if it is malformed. */
    static Optional<ReplicaMessage> decode(byte[] bytes) {
        try {
            ByteBuffer in = Fields.of(bytes);
            int version = Byte.toUnsignedInt(in.get());
            int abilities = Byte.toUnsignedInt(in.get());
            int rules = Math.max(Rules.FIRST, abilities & ~ALLOWS_DIRECT);
            UUID store = Fields.uuid(in);
            ViewId view = Fields.view(in);
            if (version < 1) return Optional.empty();
            if (version > VERSION) return Optional.of(new ReplicaMessage(store, view, new Newer(version), rules));
            Body body = body(in);
            if (in.hasRemaining()) return Optional.empty();
            ReplicaMessage message = new ReplicaMessage(store, view, body, rules, (abilities & ALLOWS_DIRECT) != 0);
            if (body instanceof Report report && (view.change() & DOUBT) != 0)
                return Optional.of(message.with(toggleDoubt(view), new Doubt(report)));
            return Optional.of(message);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static Body body(ByteBuffer in) {
        byte kind = in.get();
        return switch (kind) {
            case REPORT ->
                new Report(
                        Fields.uuid(in),
                        Fields.view(in),
                        position(in),
                        position(in),
                        in.getLong(),
                        new Electorate(Fields.voters(in), Fields.voters(in), position(in)),
                        in.get() != 0);
            case APPEND -> append(LogEntryCodec.read(in));
            case SNAPSHOT_PIECE -> new SnapshotPiece(Fields.uuid(in), Fields.bytes(in, in.remaining()));
            case SNAPSHOT_END ->
                new SnapshotEnd(
                        Fields.uuid(in),
                        new Checkpoint(position(in), Fields.voters(in), lastNumbers(in), Fields.members(in)));
            case ENTRIES -> new Entries(Fields.uuid(in), entries(in));
            default -> DirectMessageCodec.read(kind, in);
        };
    }

    private static long position(ByteBuffer in) {
        long position = in.getLong();
        if (position < 0) throw new IllegalArgumentException("position " + position);
        return position;
    }

    private static Append append(LogEntry entry) {
        if (entry instanceof LogEntry.Epoch) throw new IllegalArgumentException("epochs are not sent");
        return new Append(entry);
    }

    private static SortedMap<UUID, Long> lastNumbers(ByteBuffer in) {
        int count = Fields.count(in, NUMBER_BYTES);
        SortedMap<UUID, Long> numbers = new TreeMap<>();
        for (int i = 0; i < count; i++) numbers.put(Fields.uuid(in), in.getLong());
        return numbers;
    }

    private static List<LogEntry> entries(ByteBuffer in) {
        int count = Fields.count(in, 5);
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) entries.add(LogEntryCodec.read(Fields.of(Fields.bytes(in, in.getInt()))));
        return entries;
    }
}
