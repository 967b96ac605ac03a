package org.quorate.core.store.replica;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.quorate.core.store.replica.LogEntry.Epoch;
import org.quorate.core.store.replica.LogEntry.Request;
import org.quorate.core.store.replica.LogEntry.Voters;

/**
 * The binary form of a {@link LogEntry}, on disk and in messages. Little-endian. Lists begin with their length in 4
 * bytes.
 *
 * <table>
 * <caption>Layout</caption>
 * <tr><th>kind, 1 byte</th><th>fields</th></tr>
 * <tr><td>1 request</td><td>replica 16, number 8, time 8, node of the writer 4, command</td></tr>
 * <tr><td>2 voters</td><td>list of: replica 16, node 4</td></tr>
 * <tr><td>3 epoch</td><td>ring 8, change 8, list of members: node 4, id 4; survivors as in 2</td></tr>
 * </table>
 */
public final class LogEntryCodec {
    private static final byte REQUEST = 1;
    private static final byte VOTERS = 2;
    private static final byte EPOCH = 3;

    private LogEntryCodec() {}

    /** Returns the length of the encoded entry. */
    public static int bytes(LogEntry entry) {
        if (entry instanceof Request request) return 1 + 16 + 8 + 8 + 4 + request.command().length;
        if (entry instanceof Voters change) return 1 + Fields.bytes(change.voters());
        Epoch epoch = (Epoch) entry;
        return 1 + 16 + Fields.bytes(epoch.members()) + Fields.bytes(epoch.survivors());
    }

    /** Encodes an entry. */
    public static byte[] encode(LogEntry entry) {
        byte[] bytes = new byte[bytes(entry)];
        write(Fields.of(bytes), entry);
        return bytes;
    }

    /** Encodes an entry into a little-endian buffer. */
    public static void write(ByteBuffer out, LogEntry entry) {
        if (entry instanceof Request request) {
            Fields.put(out.put(REQUEST), request.replica());
            out.putLong(request.number()).putLong(request.timeMillis());
            out.putInt(request.writer().value()).put(request.command());
        } else if (entry instanceof Voters change) {
            Fields.put(out.put(VOTERS), change.voters());
        } else if (entry instanceof Epoch epoch) {
            Fields.put(out.put(EPOCH), epoch.epoch());
            Fields.put(out, epoch.members());
            Fields.put(out, epoch.survivors());
        }
    }

    /** Decodes an entry; empty if it is malformed. */
    public static Optional<LogEntry> decode(byte[] bytes) {
        try {
            return Optional.of(read(Fields.of(bytes)));
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Reads the entry that takes up the whole buffer. */
    static LogEntry read(ByteBuffer in) {
        byte kind = in.get();
        LogEntry entry = switch (kind) {
            case REQUEST ->
                new Request(
                        Fields.uuid(in), in.getLong(), in.getLong(), Fields.node(in), Fields.bytes(in, in.remaining()));
            case VOTERS -> new Voters(Fields.voters(in));
            case EPOCH -> new Epoch(Fields.view(in), Fields.members(in), Fields.voters(in));
            default -> throw new IllegalArgumentException("entry of kind " + kind);
        };
        if (in.hasRemaining()) throw new IllegalArgumentException(in.remaining() + " bytes too many");
        return entry;
    }
}
