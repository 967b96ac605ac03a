package org.quorate.core.store.tree;

import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.internal.StorePath;

/** Builds a tree from entries, beginning with an existing tree. Not thread-safe. */
public final class TreeBuilder {
    private TreeEntry root;
    private int entries;
    private long bytes;
    private Digest digest;

    /** Begins with the entries of {@code tree}. */
    public TreeBuilder(Tree tree) {
        root = tree.root();
        entries = tree.entries();
        bytes = tree.bytes();
        digest = tree.digest();
    }

    /**
     * Adds an entry of another tree. Its directory must be there, and no entry of its path.
     *
     * @param value null for a directory; must not be changed
     * @return false if the entry does not fit into this tree, or its path is invalid
     */
    public boolean add(String path, long id, long version, int writer, int seconds, byte @Nullable [] value) {
        int slash = path.lastIndexOf('/');
        TreeEntry directory = slash < 0 ? root : find(path.substring(0, slash));
        if (directory == null || !directory.isDirectory() || !StorePath.isValid(path) || find(path) != null)
            return false;
        put(TreeEntry.of(path, id, directory.id(), version, writer, seconds, value));
        return true;
    }

    /** Returns the finished tree. */
    public Tree build(long version, int writer, int seconds, TreeLimits limits) {
        return new Tree(root.asRoot(version, writer, seconds), entries, bytes, digest, limits);
    }

    int entries() {
        return entries;
    }

    long bytes() {
        return bytes;
    }

    @Nullable
    TreeEntry find(String path) {
        return root.find(path);
    }

    /** Returns the id of the directory that contains {@code path}, which must exist. */
    long parentId(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0
                ? root.id()
                : Objects.requireNonNull(find(path.substring(0, slash))).id();
    }

    /** Puts an entry, and everything below it, into its directory, which must exist. Replaces the one of its name. */
    void put(TreeEntry entry) {
        TreeEntry old = find(entry.path());
        if (old != null) count(old, false);
        count(entry, true);
        root = change(root, entry, true);
    }

    /** Removes an entry and everything below it. */
    void remove(TreeEntry entry) {
        count(entry, false);
        root = change(root, entry, false);
    }

    private void count(TreeEntry entry, boolean isAdded) {
        countOne(entry, isAdded);
        if (entry.children().isEmpty()) return;
        for (Iterator<TreeEntry> below = new TreeWalk(entry); below.hasNext(); ) countOne(below.next(), isAdded);
    }

    private void countOne(TreeEntry entry, boolean isAdded) {
        entries += isAdded ? 1 : -1;
        bytes += isAdded ? entry.size() : -entry.size();
        digest = isAdded ? digest.plus(entry.digest()) : digest.minus(entry.digest());
    }

    /** Returns {@code directory} with {@code entry}, which is in it or in a directory below it, or without it. */
    private TreeEntry change(TreeEntry directory, TreeEntry entry, boolean isAdded) {
        Children children = directory.children();
        int slash = entry.path()
                .indexOf('/', directory.path().isEmpty() ? 0 : directory.path().length() + 1);
        if (slash < 0) return directory.with(isAdded ? children.with(entry) : children.without(entry));
        TreeEntry next = Objects.requireNonNull(find(entry.path().substring(0, slash)));
        return directory.with(children.with(change(next, entry, isAdded)));
    }
}
