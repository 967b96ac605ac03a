package org.quorate.core.store.tree;

import org.jspecify.annotations.Nullable;

/**
 * What a tree, or a part of it, counts towards the {@link TreeLimits}.
 *
 * @param bytes of the values
 * @param heapBytes see {@link Tree#heapBytes}
 */
record Size(int entries, long bytes, long heapBytes) {
    private static final Size ZERO = new Size(0, 0, 0);

    static Size of(TreeBuilder tree) {
        return new Size(tree.entries(), tree.bytes(), tree.heapBytes());
    }

    /** Returns the size of an entry with everything below it; zero for null. */
    static Size of(@Nullable Inode entry) {
        if (entry == null) return ZERO;
        Size size = new Size(1, entry.size(), (long) Tree.ENTRY_BYTES + entry.name.length + entry.size());
        for (Children.Named each : entry.children.sorted()) size = size.plus(of((Inode) each));
        return size;
    }

    Size plus(Size other) {
        return new Size(entries + other.entries, bytes + other.bytes, heapBytes + other.heapBytes);
    }

    Size minus(Size other) {
        return new Size(entries - other.entries, bytes - other.bytes, heapBytes - other.heapBytes);
    }
}
