package org.quorate.core.store.replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.quorate.core.store.replica.DirectMessage.Ack;
import org.quorate.core.store.replica.DirectMessage.Answer;
import org.quorate.core.store.replica.DirectMessage.Ordered;
import org.quorate.core.store.replica.DirectMessage.Proposal;
import org.quorate.core.store.replica.DirectMessage.Propose;
import org.quorate.core.store.replica.DirectMessage.Query;
import org.quorate.core.store.replica.DirectMessage.Taken;

/**
 * The binary form of a {@link DirectMessage}, behind the header of {@link ReplicaMessageCodec}. Little-endian.
 *
 * <table>
 * <caption>Layout</caption>
 * <tr><th>kind, 1 byte</th><th>fields</th></tr>
 * <tr><td>6 propose</td><td>first 8, count 4, and for each: known length 8, size 4, entry</td></tr>
 * <tr><td>7 taken</td><td>node 4, index 8</td></tr>
 * <tr><td>8 ordered</td><td>first 8, committed 8, stable 8, wants an ack 1, count 4, and for each: size 4, entry</td></tr>
 * <tr><td>9 ack</td><td>received 8, length 8, wants news 1</td></tr>
 * <tr><td>10 query</td><td>number 8</td></tr>
 * <tr><td>11 answer</td><td>node 4, number 8, length 8</td></tr>
 * </table>
 */
final class DirectMessageCodec {
    private static final byte PROPOSE = 6;
    private static final byte TAKEN = 7;
    private static final byte ORDERED = 8;
    private static final byte ACK = 9;
    private static final byte QUERY = 10;
    private static final byte ANSWER = 11;
    /** So that no sum of a number and a count overflows. */
    private static final long MAX_NUMBER = Long.MAX_VALUE / 2;

    private DirectMessageCodec() {}

    /** Returns what an entry adds to a message at most. */
    static int bytes(LogEntry entry) {
        return 8 + 4 + LogEntryCodec.bytes(entry);
    }

    /** Returns the size of the fields. */
    static int bytes(DirectMessage message) {
        if (message instanceof Propose propose) {
            int bytes = 8 + 4;
            for (Proposal each : propose.proposals()) bytes += bytes(each.entry());
            return bytes;
        }
        if (message instanceof Ordered ordered) {
            int bytes = 3 * 8 + 1 + 4;
            for (LogEntry each : ordered.entries()) bytes += 4 + LogEntryCodec.bytes(each);
            return bytes;
        }
        if (message instanceof Taken) return 4 + 8;
        if (message instanceof Ack) return 2 * 8 + 1;
        return message instanceof Query ? 8 : 4 + 2 * 8;
    }

    /** Writes the kind and the fields. */
    static void write(ByteBuffer out, DirectMessage message) {
        if (message instanceof Propose propose) {
            out.put(PROPOSE).putLong(propose.first()).putInt(propose.proposals().size());
            for (Proposal each : propose.proposals()) put(out.putLong(each.knownLength()), each.entry());
        } else if (message instanceof Taken taken) {
            out.put(TAKEN).putInt(taken.proposer().value()).putLong(taken.index());
        } else if (message instanceof Ordered ordered) {
            out.put(ORDERED)
                    .putLong(ordered.first())
                    .putLong(ordered.committed())
                    .putLong(ordered.stable());
            out.put((byte) (ordered.wantsAck() ? 1 : 0))
                    .putInt(ordered.entries().size());
            for (LogEntry each : ordered.entries()) put(out, each);
        } else if (message instanceof Ack ack) {
            out.put(ACK).putLong(ack.received()).putLong(ack.length()).put((byte) (ack.wantsNews() ? 1 : 0));
        } else if (message instanceof Query query) {
            out.put(QUERY).putLong(query.number());
        } else if (message instanceof Answer answer) {
            out.put(ANSWER)
                    .putInt(answer.reader().value())
                    .putLong(answer.number())
                    .putLong(answer.length());
        } else {
            throw new IllegalArgumentException("cannot send " + message);
        }
    }

    private static void put(ByteBuffer out, LogEntry entry) {
        LogEntryCodec.write(out.putInt(LogEntryCodec.bytes(entry)), entry);
    }

    /** Reads the fields; throws like {@link Fields}. */
    static DirectMessage read(byte kind, ByteBuffer in) {
        return switch (kind) {
            case PROPOSE -> propose(in);
            case TAKEN -> new Taken(Fields.node(in), number(in));
            case ORDERED -> ordered(in);
            case ACK -> new Ack(number(in), number(in), in.get() != 0);
            case QUERY -> new Query(number(in));
            case ANSWER -> new Answer(Fields.node(in), number(in), number(in));
            default -> throw new IllegalArgumentException("message of kind " + kind);
        };
    }

    private static Propose propose(ByteBuffer in) {
        long first = number(in);
        int count = Fields.count(in, 8 + 4 + 1);
        List<Proposal> proposals = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long knownLength = number(in);
            proposals.add(new Proposal(entry(in), knownLength));
        }
        return new Propose(first, proposals);
    }

    private static Ordered ordered(ByteBuffer in) {
        long first = number(in);
        long committed = number(in);
        long stable = number(in);
        boolean wantsAck = in.get() != 0;
        int count = Fields.count(in, 4 + 1);
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) entries.add(entry(in));
        return new Ordered(first, entries, committed, stable, wantsAck);
    }

    private static LogEntry entry(ByteBuffer in) {
        int size = Fields.count(in, 1);
        int limit = in.limit();
        LogEntry entry = LogEntryCodec.read(in.limit(in.position() + size));
        in.limit(limit);
        if (entry instanceof LogEntry.Epoch) throw new IllegalArgumentException("epochs are not sent");
        return entry;
    }

    private static long number(ByteBuffer in) {
        long number = in.getLong();
        if (number < 0 || number > MAX_NUMBER) throw new IllegalArgumentException("number " + number);
        return number;
    }
}
