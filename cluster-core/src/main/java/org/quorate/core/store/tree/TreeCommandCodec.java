package org.quorate.core.store.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.core.store.bytes.ByteReader;
import org.quorate.core.store.bytes.ByteWriter;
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
        ByteWriter out = new ByteWriter()
                .int8(format(command))
                .int16(command.conditions().size());
        for (Condition condition : command.conditions())
            out.text(condition.path()).int64(condition.version());
        for (Operation operation : command.operations()) write(out, operation);
        return out.toArray();
    }

    private static byte format(TreeCommand command) {
        return command.unpacks() ? FORMAT_WITH_UNPACK : FORMAT;
    }

    private static void write(ByteWriter out, Operation operation) {
        if (operation instanceof Put put)
            out.int8(PUT).text(put.path()).int32(put.value().length).bytes(put.value());
        else if (operation instanceof CreateDirectory create)
            out.int8(CREATE_DIRECTORY).text(create.path());
        else if (operation instanceof Delete delete) out.int8(DELETE).text(delete.path());
        else if (operation instanceof Move move)
            out.int8(MOVE).text(move.from()).text(move.to());
        else if (operation instanceof Unpack unpack)
            out.int8(UNPACK).text(unpack.draft()).int32(unpack.entries()).text(unpack.directory());
        else if (operation instanceof SetLimits set)
            out.int8(SET_LIMITS).int64(set.limits().bytes()).int32(set.limits().entries());
    }

    /** Decodes a command; empty if it is malformed or has a newer format. */
    public static Optional<TreeCommand> decode(byte[] bytes) {
        return ByteReader.decode(bytes, TreeCommandCodec::read);
    }

    private static TreeCommand read(ByteReader in) {
        int format = in.uint8();
        List<Condition> conditions = new ArrayList<>();
        for (int rest = (short) in.uint16(); rest > 0; rest--) conditions.add(new Condition(in.text(), in.int64()));
        List<Operation> operations = new ArrayList<>();
        while (in.remaining() > 0) operations.add(operation(in));
        TreeCommand command = new TreeCommand(conditions, operations);
        if (format != format(command)) throw new IllegalArgumentException("format " + format);
        return command;
    }

    private static Operation operation(ByteReader in) {
        int kind = in.uint8();
        return switch (kind) {
            case PUT -> new Put(in.text(), in.bytes(in.int32()));
            case CREATE_DIRECTORY -> new CreateDirectory(in.text());
            case DELETE -> new Delete(in.text());
            case MOVE -> new Move(in.text(), in.text());
            case SET_LIMITS -> new SetLimits(new TreeLimits(in.int64(), in.int32()));
            case UNPACK -> new Unpack(in.text(), in.int32(), in.text());
            default -> throw new IllegalArgumentException("operation " + kind);
        };
    }
}
