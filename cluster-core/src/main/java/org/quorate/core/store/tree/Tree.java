package org.quorate.core.store.tree;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterStore;
import org.quorate.StoreEntry;
import org.quorate.StoreSnapshot;

/** One version of the store. Immutable; shares all unchanged entries with the version before it. */
public final class Tree implements StoreSnapshot {
    /** A new store. */
    public static final Tree EMPTY = new Tree(TreeEntry.ROOT, 0, 0, Digest.ZERO, TreeLimits.DEFAULT);

    /** The directory of the sessions, locks and services. */
    public static final String LEASES = ClusterStore.CLUSTER + "/leases";

    /** The directory with an entry for each lock that is held. */
    public static final String HELD = LEASES + "/held";

    private final TreeEntry root;
    private final int entries;
    private final long bytes;
    private final Digest digest;
    private final TreeLimits limits;

    Tree(TreeEntry root, int entries, long bytes, Digest digest, TreeLimits limits) {
        this.root = root;
        this.entries = entries;
        this.bytes = bytes;
        this.digest = digest;
        this.limits = limits;
    }

    /**
     * Reports each path below {@code path}, and {@code path} itself, whose entry differs. Reports a directory before
     * its entries. Does not look at what the trees share.
     *
     * @param path an entry, or empty for everything
     */
    public static void compare(Tree before, Tree after, String path, Difference<TreeEntry> out) {
        if (path.isEmpty()) compare(before.root, after.root, out);
        else compare(before.root.find(path), after.root.find(path), out);
    }

    private static void compare(@Nullable TreeEntry before, @Nullable TreeEntry after, Difference<TreeEntry> out) {
        if (before == after) return;
        if (before == null || after == null || !before.digest().equals(after.digest())) out.accept(before, after);
        Children.compare(
                childrenOf(before), childrenOf(after), (old, now) -> compare((TreeEntry) old, (TreeEntry) now, out));
    }

    private static Children childrenOf(@Nullable TreeEntry entry) {
        return entry == null ? Children.EMPTY : entry.children();
    }

    @Override
    public long version() {
        return root.version();
    }

    /** Returns the time of the last change. */
    public Instant time() {
        return root.time();
    }

    @Override
    public Optional<StoreEntry> get(String path) {
        return Optional.ofNullable(root.find(path));
    }

    @Override
    public List<StoreEntry> list(String directory) {
        TreeEntry entry = directory.isEmpty() ? root : root.find(directory);
        return entry == null ? List.of() : entry.children().sorted();
    }

    @Override
    public Stream<StoreEntry> walk(String directory) {
        return list(directory).stream().flatMap(entry -> Stream.concat(Stream.of(entry), walk(entry.path())));
    }

    /** Returns the root, whose version, time and writer are those of the last change. */
    public TreeEntry root() {
        return root;
    }

    /** Returns the number of files and directories, without the root. */
    public int entries() {
        return entries;
    }

    /** Returns the size of all values. */
    public long bytes() {
        return bytes;
    }

    /** Returns the digest of all entries without the root. It is equal on replicas with equal entries. */
    public Digest digest() {
        return digest;
    }

    /** Returns the limits in force. */
    public TreeLimits limits() {
        return limits;
    }

    /** Returns the entry that exists while the lease with this fencing token holds its lock. */
    public static String heldPath(long token) {
        return HELD + "/" + token;
    }
}
