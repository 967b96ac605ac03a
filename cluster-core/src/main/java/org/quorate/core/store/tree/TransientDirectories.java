package org.quorate.core.store.tree;

import java.util.Iterator;
import org.quorate.ClusterStore;

/**
 * The directories that only exist for ephemeral values, and go with their last entry. A part of the second rules of the
 * log.
 *
 * <p>Their mark is the highest bit of their writer. So it is in the digest, the snapshots and the files, also those of a
 * replica that knows only the first rules.
 */
final class TransientDirectories {
    static final int MARK = 1 << 31;

    private static final String BELOW_EPHEMERAL = ClusterStore.EPHEMERAL + "/";

    private TransientDirectories() {}

    /** Whether the directories that an entry at this path needs can be transient. */
    static boolean isEphemeral(String path) {
        return path.startsWith(BELOW_EPHEMERAL);
    }

    static boolean isMarked(Inode entry) {
        return entry.isDirectory() && (entry.writer & MARK) != 0;
    }

    /** Removes the transient directories above {@code path} that are empty. */
    static void prune(TreeBuilder tree, String path) {
        if (!isEphemeral(path)) return;
        for (int slash = path.lastIndexOf('/'); slash > 0; slash = path.lastIndexOf('/', slash - 1)) {
            String above = path.substring(0, slash);
            Inode directory = tree.find(above);
            if (directory == null) continue;
            if (!isMarked(directory) || !directory.children.isEmpty()) return;
            tree.remove(above, directory);
        }
    }

    /** Makes a transient directory an ordinary one, in this version of the store. */
    static void keep(TreeBuilder tree, String path, Inode directory, long version, int seconds) {
        tree.lift(path, directory);
        tree.put(path, directory.moved(path, directory.parent, version, directory.writer & ~MARK, seconds));
    }

    /** Makes all transient directories ordinary ones. {@code tree} has begun with {@code before}. */
    static void keepAll(Tree before, TreeBuilder tree, long version) {
        for (Iterator<TreeEntry> all = new TreeWalk(before.root()); all.hasNext(); ) {
            TreeEntry entry = all.next();
            Inode directory = isMarked(entry.inode()) ? tree.find(entry.path()) : null;
            if (directory != null)
                keep(tree, entry.path(), directory, version, before.root().seconds());
        }
    }
}
