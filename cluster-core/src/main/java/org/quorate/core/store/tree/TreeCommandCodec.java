package org.quorate.core.store.tree;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.core.store.tree.TreeCommand.Condition;
import org.quorate.core.store.tree.TreeCommand.CreateDirectory;
import org.quorate.core.store.tree.TreeCommand.Delete;
import org.quorate.core.store.tree.TreeCommand.Move;
import org.quorate.core.store.tree.TreeCommand.Operation;
import org.quorate.core.store.tree.TreeCommand.Put;
import org.quorate.core.store.tree.TreeCommand.SetLimits;
import org.quorate.core.store.tree.TreeCommand.Unpack;

/**
 * The binary form of a {@link TreeCommand}. Little-endian.
 *
 * <table>
 * <caption>Layout</caption>
 * <tr><th>size</th><th>field</th></tr>
 * <tr><td>1</td><td>format: 1, or 2 if the command unpacks</td></tr>
 * <tr><td>2</td><td>number of conditions</td></tr>
 * <tr><td></td><td>each: path, version 8</td></tr>
 * <tr><td></td><td>the operations, up to the end. Each begins with its kind, 1 byte:
 *     1 put: path, length 4, value; 2 create directory: path; 3 delete: path; 4 move: path, new path;
 *     5 set limits: bytes 8, entries 4; 6 unpack: draft, entries 4, directory</td></tr>
 * </table>
 *
 * <p>A path is its length in 2 bytes and UTF-8.
 */
public final class TreeCommandCodec {
    private static final byte FORMAT = 1;
    private static final byte FORMAT_WITH_UNPACK = 2;
    private static final byte PUT = 1;
    private static final byte CREATE_DIRECTORY = 2;
    private static final byte DELETE = 3;
    private static final byte MOVE = 4;
    private static final byte SET_LIMITS = 5;
    private static final byte UNPACK = 6;

    private TreeCommandCodec() {}

    /** Encodes a command. */
    public static byte[] encode(TreeCommand command) {
        int maxBytes = 1 + 2;
        for (Condition condition : command.conditions()) maxBytes += Fields.maxBytes(condition.path()) + 8;
        for (Operation operation : command.operations()) maxBytes += maxBytes(operation);
        ByteBuffer out = Fields.allocate(maxBytes).put(format(command)).putShort((short)
                command.conditions().size());
        for (Condition condition : command.conditions()) {
            Fields.putPath(out, condition.path());
            out.putLong(condition.version());
        }
        for (Operation operation : command.operations()) write(out, operation);
        return Fields.written(out);
    }

    private static byte format(TreeCommand command) {
        return command.unpacks() ? FORMAT_WITH_UNPACK : FORMAT;
    }

    private static int maxBytes(Operation operation) {
        if (operation instanceof Put put) return 1 + Fields.maxBytes(put.path()) + 4 + put.value().length;
        if (operation instanceof CreateDirectory create) return 1 + Fields.maxBytes(create.path());
        if (operation instanceof Delete delete) return 1 + Fields.maxBytes(delete.path());
        if (operation instanceof Move move) return 1 + Fields.maxBytes(move.from()) + Fields.maxBytes(move.to());
        if (operation instanceof Unpack unpack)
            return 1 + Fields.maxBytes(unpack.draft()) + 4 + Fields.maxBytes(unpack.directory());
        return 1 + 8 + 4;
    }

    private static void write(ByteBuffer out, Operation operation) {
        if (operation instanceof Put put) {
            Fields.putPath(out.put(PUT), put.path());
            out.putInt(put.value().length).put(put.value());
        } else if (operation instanceof CreateDirectory create) {
            Fields.putPath(out.put(CREATE_DIRECTORY), create.path());
        } else if (operation instanceof Delete delete) {
            Fields.putPath(out.put(DELETE), delete.path());
        } else if (operation instanceof Move move) {
            Fields.putPath(out.put(MOVE), move.from());
            Fields.putPath(out, move.to());
        } else if (operation instanceof Unpack unpack) {
            Fields.putPath(out.put(UNPACK), unpack.draft());
            Fields.putPath(out.putInt(unpack.entries()), unpack.directory());
        } else if (operation instanceof SetLimits set) {
            out.put(SET_LIMITS)
                    .putLong(set.limits().bytes())
                    .putInt(set.limits().entries());
        }
    }

    /** Decodes a command; empty if it is malformed or has a newer format. */
    public static Optional<TreeCommand> decode(byte[] bytes) {
        try {
            return Optional.of(read(Fields.wrap(bytes)));
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static TreeCommand read(ByteBuffer in) {
        byte format = in.get();
        List<Condition> conditions = new ArrayList<>();
        for (int rest = in.getShort(); rest > 0; rest--) conditions.add(new Condition(Fields.path(in), in.getLong()));
        List<Operation> operations = new ArrayList<>();
        while (in.hasRemaining()) operations.add(operation(in));
        TreeCommand command = new TreeCommand(conditions, operations);
        if (format != format(command)) throw new IllegalArgumentException("format " + format);
        return command;
    }

    private static Operation operation(ByteBuffer in) {
        byte kind = in.get();
        return switch (kind) {
            case PUT -> new Put(Fields.path(in), Fields.bytes(in, in.getInt()));
            case CREATE_DIRECTORY -> new CreateDirectory(Fields.path(in));
            case DELETE -> new Delete(Fields.path(in));
            case MOVE -> new Move(Fields.path(in), Fields.path(in));
            case SET_LIMITS -> new SetLimits(new TreeLimits(in.getLong(), in.getInt()));
            case UNPACK -> new Unpack(Fields.path(in), in.getInt(), Fields.path(in));
            default -> throw new IllegalArgumentException("operation " + kind);
        };
    }
}
