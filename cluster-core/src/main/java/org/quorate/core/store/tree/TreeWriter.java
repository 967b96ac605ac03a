package org.quorate.core.store.tree;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Encodes a whole tree in pieces, for {@link TreeReader}. Little-endian.
 *
 * <p>The first record has the format (1 byte, 1), version (8), time (4), writer (4), limits (8 and 4), the number of
 * entries (4) and the digest (32). One record for each entry follows, each directory before its entries: path, id (8),
 * version (8), time (4), writer (4), kind (1 byte: 0 file, 1 directory) and the value. The length of a record in 4
 * bytes precedes it. A piece can end within a record.
 */
public final class TreeWriter {
    static final byte FORMAT = 1;
    static final byte FILE = 0;
    static final byte DIRECTORY = 1;
    static final int HEADER_BYTES = 1 + 8 + 4 + 4 + 8 + 4 + 4 + 32;
    static final int ENTRY_BYTES = 8 + 8 + 4 + 4 + 1;

    private final TreeWalk entries;
    private ByteBuffer record;

    public TreeWriter(Tree tree) {
        entries = new TreeWalk(tree.root());
        record = header(tree);
    }

    /** Returns the next piece of at most {@code maxBytes}, or empty after the last one. */
    public Optional<byte[]> next(int maxBytes) {
        ByteBuffer piece = ByteBuffer.allocate(maxBytes);
        while (piece.hasRemaining() && (record.hasRemaining() || entries.hasNext())) {
            if (!record.hasRemaining()) record = encode(entries.next());
            int length = Math.min(piece.remaining(), record.remaining());
            piece.put(record.slice(record.position(), length));
            record.position(record.position() + length);
        }
        return piece.position() == 0 ? Optional.empty() : Optional.of(Fields.written(piece));
    }

    private static ByteBuffer header(Tree tree) {
        return Fields.allocate(Integer.BYTES + HEADER_BYTES)
                .putInt(HEADER_BYTES)
                .put(FORMAT)
                .putLong(tree.version())
                .putInt(tree.root().seconds())
                .putInt(tree.root().writerId())
                .putLong(tree.limits().bytes())
                .putInt(tree.limits().entries())
                .putInt(tree.entries())
                .put(tree.digest().bytes())
                .flip();
    }

    private static ByteBuffer encode(TreeEntry entry) {
        byte[] value = entry.sharedValue();
        String path = entry.path();
        ByteBuffer out = Fields.allocate(Integer.BYTES + Fields.maxBytes(path) + ENTRY_BYTES + value.length);
        Fields.putPath(out.position(Integer.BYTES), path);
        out.putLong(entry.id())
                .putLong(entry.version())
                .putInt(entry.seconds())
                .putInt(entry.writerId())
                .put(entry.isDirectory() ? DIRECTORY : FILE)
                .put(value);
        return out.putInt(0, out.position() - Integer.BYTES).flip();
    }
}
