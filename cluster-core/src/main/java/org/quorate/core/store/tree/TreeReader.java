package org.quorate.core.store.tree;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.Transaction;
import org.quorate.internal.StorePath;

/** Rebuilds a tree from the pieces of a {@link TreeWriter}. Malformed pieces only make {@link #finish} fail. */
public final class TreeReader {
    private static final int MAX_RECORD_BYTES =
            Short.BYTES + StorePath.MAX_BYTES + TreeWriter.ENTRY_BYTES + Transaction.MAX_VALUE_BYTES;
    /** No store gets so far, and it leaves room to grow. */
    private static final long MAX_VERSION = Long.MAX_VALUE / 2;

    private final TreeBuilder entries;
    private byte[] rest = {}; // of the last piece: the beginning of a record
    private @Nullable Header header;
    private boolean isMalformed;

    private record Header(long version, int seconds, int writer, TreeLimits limits, int entries, Digest digest) {}

    public TreeReader() {
        this(Tree.EMPTY);
    }

    /** Creates a reader whose tree shares the files that are the same in {@code known}. */
    public TreeReader(Tree known) {
        entries = TreeBuilder.sharingWith(known);
    }

    /** Takes the next piece. */
    public void add(byte[] piece) {
        if (isMalformed) return;
        byte[] all = Arrays.copyOf(rest, rest.length + piece.length);
        System.arraycopy(piece, 0, all, rest.length, piece.length);
        ByteBuffer in = Fields.wrap(all);
        try {
            while (in.remaining() >= Integer.BYTES) {
                int length = in.getInt(in.position());
                if (length < 0 || length > MAX_RECORD_BYTES) throw new IllegalArgumentException("length " + length);
                int end = in.position() + Integer.BYTES + length;
                if (end > all.length) break;
                read(Fields.wrap(all).position(end - length).limit(end));
                in.position(end);
            }
            rest = Fields.bytes(in, in.remaining());
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            isMalformed = true;
            rest = new byte[0];
        }
    }

    private void read(ByteBuffer in) {
        if (header == null) {
            if (in.get() != TreeWriter.FORMAT) throw new IllegalArgumentException("another format");
            header = new Header(
                    in.getLong(),
                    in.getInt(),
                    in.getInt(),
                    new TreeLimits(in.getLong(), in.getInt()),
                    in.getInt(),
                    Digest.of(ByteBuffer.wrap(Fields.bytes(in, Digest.BYTES))));
            if (header.version() < 0 || header.version() > MAX_VERSION)
                throw new IllegalArgumentException("version " + header.version());
            return;
        }
        String path = Fields.path(in);
        long id = in.getLong();
        long version = in.getLong();
        int seconds = in.getInt();
        int writer = in.getInt();
        boolean isDirectory = in.get() == TreeWriter.DIRECTORY;
        byte @Nullable [] value = isDirectory ? null : Fields.bytes(in, in.remaining());
        if (entries.entries() == TreeLimits.MAX_ENTRIES
                || entries.bytes() > TreeLimits.MAX_BYTES
                || !entries.add(path, id, version, writer, seconds, value))
            throw new IllegalArgumentException("entry " + id);
    }

    /** Returns the tree, or empty if the pieces are not a complete and undamaged tree. */
    public Optional<Tree> finish() {
        if (isMalformed || header == null || rest.length > 0) return Optional.empty();
        Tree tree = entries.build(header.version(), header.writer(), header.seconds(), header.limits());
        boolean isWhole = tree.entries() == header.entries() && tree.digest().equals(header.digest());
        return isWhole ? Optional.of(tree) : Optional.empty();
    }
}
