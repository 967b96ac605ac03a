package org.quorate.core.store.db;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.quorate.core.store.tree.Tree;
import org.quorate.core.store.tree.TreeLimits;
import org.sqlite.SQLiteConfig;

/** Writes and reads files in the format of pmxcfs's {@code config.db}, which contain one version of a tree. */
public final class TreeFile {
    private TreeFile() {}

    /**
     * Writes all entries to a new file, or replaces it. Only its owner can read it.
     *
     * @param directory a directory in which the native library of SQLite can be unpacked
     */
    public static void write(Path file, Tree tree, Path directory) throws IOException {
        Sqlite.load(directory);
        Sqlite.create(file, connection -> TreeTable.create(connection, tree));
    }

    /** Reads all entries of a file of pmxcfs or {@link #write}, or the {@code store.db} of a node. */
    public static Tree read(Path file, Path directory) throws IOException {
        Sqlite.load(directory);
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        try (Connection connection = Sqlite.open(file, config)) {
            Sqlite.check(connection);
            return TreeTable.read(connection, TreeLimits.DEFAULT, Tree.EMPTY);
        } catch (SQLException | DamagedFileException failed) {
            throw new IOException("cannot read " + file + ": " + failed.getMessage(), failed);
        }
    }
}
