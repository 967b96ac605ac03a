package org.quorate.core.store.db;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.core.store.tree.Digest;
import org.quorate.core.store.tree.Tree;
import org.quorate.core.store.tree.TreeBuilder;
import org.quorate.core.store.tree.TreeEntry;
import org.quorate.core.store.tree.TreeLimits;

/**
 * The table {@code tree}: a row for each entry, as in the file {@code config.db} of pmxcfs. The row with inode 0 is the
 * root; it has the store's version, and the name {@code __version__}.
 */
final class TreeTable {
    static final String NAME = "tree";

    private static final String CREATE = """
            CREATE TABLE tree (
                inode INTEGER PRIMARY KEY NOT NULL,
                parent INTEGER NOT NULL CHECK (typeof(parent) = 'integer'),
                version INTEGER NOT NULL CHECK (typeof(version) = 'integer'),
                writer INTEGER NOT NULL CHECK (typeof(writer) = 'integer'),
                mtime INTEGER NOT NULL CHECK (typeof(mtime) = 'integer'),
                type INTEGER NOT NULL CHECK (typeof(type) = 'integer'),
                name TEXT NOT NULL,
                data BLOB)""";

    private static final long ROOT = -1; // only here: the directory of the root
    private static final String ROOT_NAME = "__version__";
    private static final int DIRECTORY = 4;
    private static final int FILE = 8;

    private final PreparedStatement put;
    private final PreparedStatement delete;

    TreeTable(Connection connection) throws SQLException {
        put = connection.prepareStatement("REPLACE INTO tree VALUES (?, ?, ?, ?, ?, ?, ?, ?)");
        delete = connection.prepareStatement("DELETE FROM tree WHERE inode = ?");
    }

    /** Creates the table with all entries of {@code tree}. */
    static void create(Connection connection, Tree tree) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(CREATE);
        }
        new TreeTable(connection).write(Tree.EMPTY, tree);
    }

    /** Writes the differences between {@code before}, which the table contains, and {@code after}. */
    void write(Tree before, Tree after) throws SQLException {
        Map<Long, Digest> removed = new HashMap<>(); // not the entries: their values are garbage from here on
        SortedMap<Long, TreeEntry> written = new TreeMap<>(); // SQLite appends faster than it inserts
        Tree.compare(before, after, "", (old, now) -> {
            if (old != null) removed.put(old.id(), old.digest());
            if (now != null) written.put(now.id(), now);
        });
        for (TreeEntry entry : written.values()) {
            if (!entry.digest().equals(removed.remove(entry.id()))) put(entry, entry.name());
        }
        for (long id : removed.keySet()) {
            delete.setLong(1, id);
            delete.executeUpdate();
        }
        put(after.root(), ROOT_NAME);
    }

    private void put(TreeEntry entry, String name) throws SQLException {
        put.setLong(1, entry.id());
        put.setLong(2, entry.parent());
        put.setLong(3, entry.version());
        put.setLong(4, Integer.toUnsignedLong(entry.writerId()));
        put.setLong(5, Integer.toUnsignedLong(entry.seconds()));
        put.setInt(6, entry.isDirectory() ? DIRECTORY : FILE);
        put.setString(7, name);
        if (entry.size() == 0) put.setNull(8, Types.BLOB);
        else put.setBytes(8, entry.sharedValue());
        put.executeUpdate();
    }

    /** Reads the whole table of a file that was checked. Files that {@code known} has need no further heap. */
    static Tree read(Connection connection, TreeLimits limits, Tree known) throws SQLException, DamagedFileException {
        return read(connection, limits, known, entry -> {
            throw new DamagedFileException("an invalid path: " + entry);
        });
    }

    /** Receives the entries whose paths the store does not allow. */
    interface Invalid {
        void add(InvalidEntry entry) throws DamagedFileException;
    }

    /** Same, but without the {@code invalid} entries and what is in them. */
    static Tree read(Connection connection, TreeLimits limits, Tree known, Invalid invalid)
            throws SQLException, DamagedFileException {
        Map<Long, byte[]> values = new HashMap<>();
        Tree.compare(Tree.EMPTY, known, "", (none, entry) -> {
            if (entry != null && entry.size() > 0) values.put(entry.id(), entry.sharedValue());
        });
        Map<Long, List<Row>> rows = new HashMap<>(); // by directory
        try (Statement statement = connection.createStatement()) {
            ResultSet result = statement.executeQuery("SELECT inode, parent, version, writer, mtime, type,"
                    + " CAST(ifnull(name, '') AS BLOB), data FROM tree");
            while (result.next()) {
                Row row = Row.of(result, values);
                rows.computeIfAbsent(row.id == 0 ? ROOT : row.parent, id -> new ArrayList<>())
                        .add(row);
            }
        }
        List<Row> root = rows.remove(ROOT);
        if (root == null || !root.get(0).text().equals(ROOT_NAME))
            throw new DamagedFileException("the root is missing");
        TreeBuilder tree = TreeBuilder.sharingWith(known);
        addEntries(tree, "", 0, rows, invalid);
        if (!rows.isEmpty())
            throw new DamagedFileException("entries of missing directories, such as "
                    + rows.values().iterator().next().get(0));
        return tree.build(root.get(0).version, root.get(0).writer, root.get(0).seconds, limits);
    }

    private static void addEntries(
            TreeBuilder tree, String directory, long id, Map<Long, List<Row>> rows, Invalid invalid)
            throws DamagedFileException {
        List<Row> entries = rows.remove(id);
        if (entries == null) return;
        for (Row row : entries) {
            if (row.name.length == 0 || row.text().contains("/")) // no file system has such names
            throw new DamagedFileException("an invalid name: " + row);
            Optional<InvalidEntry> misnamed = InvalidEntry.check(directory, row.name);
            if (misnamed.isPresent()) {
                int below = row.type == DIRECTORY ? removeAll(row.id, rows) : 0;
                String problem = misnamed.get().problem() + (below == 0 ? "" : "; entries in it: " + below);
                invalid.add(new InvalidEntry(misnamed.get().path(), problem));
                continue;
            }
            String path = directory + row.text();
            if (!tree.add(path, row.id, row.version, row.writer, row.seconds, row.value()))
                throw new DamagedFileException("a duplicate path: " + row);
            if (row.type == DIRECTORY) addEntries(tree, path + "/", row.id, rows, invalid);
        }
    }

    /** Removes the rows below a directory, however deep, and returns their number. */
    private static int removeAll(long directory, Map<Long, List<Row>> rows) {
        List<Long> ids = new ArrayList<>(List.of(directory));
        for (int i = 0; i < ids.size(); i++) {
            List<Row> entries = rows.remove(ids.get(i));
            if (entries != null) entries.forEach(each -> ids.add(each.id));
        }
        return ids.size() - 1;
    }

    private record Row(
            long id,
            long parent,
            long version,
            int writer,
            int seconds,
            int type,
            byte[] name,
            byte @Nullable [] data) {
        /** Takes the row's value out of {@code known}, and uses it if it is the same. */
        static Row of(ResultSet row, Map<Long, byte[]> known) throws SQLException {
            byte[] name = row.getBytes(7);
            byte[] data = row.getBytes(8);
            byte[] same = known.remove(row.getLong(1));
            return new Row(
                    row.getLong(1),
                    row.getLong(2),
                    row.getLong(3),
                    (int) row.getLong(4),
                    (int) row.getLong(5),
                    row.getInt(6),
                    name,
                    Arrays.equals(data, same) ? same : data);
        }

        String text() {
            return new String(name, StandardCharsets.UTF_8);
        }

        /** Returns null for a directory. */
        byte @Nullable [] value() throws DamagedFileException {
            if (type == FILE) return data == null ? new byte[0] : data;
            if (type == DIRECTORY && data == null) return null;
            throw new DamagedFileException("an entry of an unknown type: " + this);
        }

        @Override
        public String toString() {
            return "inode " + id + " \"" + text() + '"';
        }
    }
}
