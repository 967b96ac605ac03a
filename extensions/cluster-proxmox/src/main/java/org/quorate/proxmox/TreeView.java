package org.quorate.proxmox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.NodeId;
import org.quorate.StoreChange.Difference;
import org.quorate.StoreEntry;
import org.quorate.StoreSnapshot;
import org.quorate.proxmox.pmxcfs.FileTree;
import org.quorate.proxmox.pmxcfs.Inode;
import org.quorate.proxmox.pmxcfs.RawNames;

/** What the application sees of one version of the files. Immutable. */
record TreeView(FileTree tree, PathRules rules) implements StoreSnapshot {
    @Override
    public long version() {
        return tree.version();
    }

    /** Returns the inode at a path if it is visible. The root is {@code ""}. */
    private @Nullable Inode find(String path) {
        String plain = PathRules.withoutDots(path);
        Inode found =
                rules.isHidden(plain) || !RawNames.text(RawNames.raw(plain)).equals(plain)
                        ? null
                        : tree.find(RawNames.raw(plain));
        if (found != null && !plain.equals(path)) throw PathRules.notPlain(path);
        return found;
    }

    @Override
    public Optional<StoreEntry> get(String path) {
        return path.isEmpty() ? Optional.empty() : entry(path, find(path));
    }

    private static Optional<StoreEntry> entry(String path, @Nullable Inode inode) {
        return inode == null ? Optional.empty() : Optional.of(new Entry(path, inode));
    }

    @Override
    public List<StoreEntry> list(String directory) {
        return List.copyOf(children(directory, find(directory)).toList());
    }

    @Override
    public Stream<StoreEntry> walk(String directory) {
        return below(directory, find(directory));
    }

    private Stream<Entry> children(String path, @Nullable Inode directory) {
        return Stream.ofNullable(directory)
                .flatMap(each -> each.children().stream())
                .map(each -> new Entry(join(path, each.name()), each))
                .filter(each -> !rules.isHidden(each.path));
    }

    private Stream<StoreEntry> below(String path, @Nullable Inode directory) {
        return children(path, directory).flatMap(each -> Stream.concat(Stream.of(each), below(each.path, each.inode)));
    }

    private static String join(String directory, String rawName) {
        return (directory.isEmpty() ? "" : directory + "/") + RawNames.text(rawName);
    }

    /** Returns the visible entries at and below {@code path} that differ from those of {@code earlier}. */
    List<Difference> differences(FileTree earlier, String path) {
        List<Difference> found = new ArrayList<>();
        compare(path, earlier.find(RawNames.raw(path)), tree.find(RawNames.raw(path)), found);
        return List.copyOf(found);
    }

    @SuppressWarnings("ReferenceEquality") // versions share what has not changed
    private void compare(String path, @Nullable Inode before, @Nullable Inode after, List<Difference> found) {
        if (before == after || rules.isHidden(path)) return;
        if (!path.isEmpty() && (before == null || after == null || !before.hasStateOf(after)))
            found.add(new Difference(path, entry(path, before), entry(path, after)));
        SortedSet<String> names = new TreeSet<>();
        for (Inode each : childrenOf(before)) if (child(after, each.name()) != each) names.add(each.name());
        for (Inode each : childrenOf(after)) if (child(before, each.name()) == null) names.add(each.name());
        for (String name : names) compare(join(path, name), child(before, name), child(after, name), found);
    }

    private static List<Inode> childrenOf(@Nullable Inode directory) {
        return directory == null ? List.of() : directory.children();
    }

    private static @Nullable Inode child(@Nullable Inode directory, String name) {
        return directory == null ? null : directory.child(name);
    }

    @Override
    public String toString() {
        return "version " + version() + " of the files";
    }

    private record Entry(String path, Inode inode) implements StoreEntry {
        @Override
        public String name() {
            return path.substring(path.lastIndexOf('/') + 1);
        }

        @Override
        public boolean isDirectory() {
            return inode.isDirectory();
        }

        @Override
        public long version() {
            return inode.stamp().version();
        }

        @Override
        public Instant time() {
            return Instant.ofEpochSecond(inode.stamp().seconds());
        }

        @Override
        public Optional<NodeId> writer() {
            long id = inode.stamp().writer();
            return id < 1 || id > 0xFFFF ? Optional.empty() : Optional.of(NodeId.of((int) id));
        }

        @Override
        public int size() {
            return inode.content().remaining();
        }

        @Override
        public byte[] value() {
            byte[] copy = new byte[size()];
            inode.content().get(copy);
            return copy;
        }

        @Override
        public String text() {
            return new String(value(), UTF_8);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entry that && path.equals(that.path) && inode.hasStateOf(that.inode);
        }

        @Override
        public int hashCode() {
            return 31 * path.hashCode() + Long.hashCode(version());
        }

        @Override
        public String toString() {
            return path + " in version " + version();
        }
    }
}
