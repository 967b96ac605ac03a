package org.quorate.core.store;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.quorate.core.store.tree.Tree;

/**
 * The newest versions of the tree, so that watches can receive each change by itself. The versions share all entries
 * that did not change: together they need at most twice the size of the store, and {@link #MAX_BYTES}. Thread-safe.
 */
final class TreeHistory {
    /** Maximum number of versions. */
    static final int MAX_VERSIONS = 10_000;
    /** Maximum size of the commands that led to these versions. */
    static final long MAX_BYTES = 8 << 20;

    private record Version(Tree tree, long commandBytes) {}

    private final long maxBytes;
    private final ReentrantLock lock = new ReentrantLock();
    /** A ring buffer with {@link #count} versions, ascending from {@link #oldest}. Guarded by lock, like those two. */
    private final @Nullable Version[] versions;

    private int oldest;
    private int count;
    private long bytes; // guarded by lock
    private volatile Tree newest; // changed under lock

    /** Creates a history with one version. */
    TreeHistory(Tree first) {
        this(first, MAX_VERSIONS, MAX_BYTES);
    }

    TreeHistory(Tree first, int maxVersions, long maxBytes) {
        this.maxBytes = maxBytes;
        this.newest = first;
        versions = new Version[maxVersions];
        versions[count++] = new Version(first, 0);
    }

    /** Returns the newest version. */
    Tree newest() {
        return newest;
    }

    /** Adds the next version, to which a command of {@code commandBytes} led. */
    void add(Tree next, long commandBytes) {
        lock.lock();
        try {
            bytes += commandBytes;
            while (count == versions.length || (count > 0 && bytes > maxBytes)) removeOldest();
            versions[(oldest + count++) % versions.length] = new Version(next, commandBytes);
            newest = next;
        } finally {
            lock.unlock();
        }
    }

    private void removeOldest() {
        bytes -= get(0).commandBytes;
        versions[oldest] = null;
        oldest = (oldest + 1) % versions.length;
        count--;
    }

    /** Forgets all versions and begins again with {@code first}, which was not made from them. */
    void restart(Tree first) {
        lock.lock();
        try {
            while (count > 0) removeOldest();
            add(first, 0);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the tree of a version, unless it is too old or in the future. */
    Optional<Tree> at(long version) {
        lock.lock();
        try {
            int index = find(version);
            return index < 0 ? Optional.empty() : Optional.of(get(index).tree);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the version that was made from {@code tree}; empty if it is not known, or not any more. */
    Optional<Tree> after(Tree tree) {
        lock.lock();
        try {
            int index = find(tree.version());
            boolean isKnown = index >= 0 && index + 1 < count && get(index).tree == tree;
            return isKnown ? Optional.of(get(index + 1).tree) : Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the index of a version, or -1. */
    private int find(long version) {
        for (int low = 0, high = count - 1; low <= high; ) {
            int middle = (low + high) >>> 1;
            long found = get(middle).tree.version();
            if (found == version) return middle;
            if (found < version) low = middle + 1;
            else high = middle - 1;
        }
        return -1;
    }

    private Version get(int index) {
        return Objects.requireNonNull(versions[(oldest + index) % versions.length]);
    }
}
