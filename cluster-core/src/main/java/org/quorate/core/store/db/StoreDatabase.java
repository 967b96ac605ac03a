package org.quorate.core.store.db;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.files.DurableFiles;
import org.quorate.core.files.HostDisk;
import org.quorate.core.store.replica.DurableState;
import org.quorate.core.store.replica.LogChange;
import org.quorate.core.store.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code store.db} in the directory of a node, with its journal: the data and the log of its replica. After a
 * crash they have the log before or after a transaction. Not thread-safe; every method blocks.
 */
public final class StoreDatabase implements AutoCloseable {
    private static final String NAME = "store.db";
    private static final Logger LOG = LoggerFactory.getLogger(StoreDatabase.class);

    private final Path file;
    private final UUID replica;
    /** The last checkpoint that {@link #write} was given, and its data. A failed write does not lose them. */
    private long checkpoint;

    private Tree checkpointTree;
    private @Nullable OpenFiles files; // null after a failed write

    /**
     * An open database and what it contains.
     *
     * @param tree the data at the checkpoint
     */
    public record Opened(StoreDatabase database, DurableState state, Tree tree) {}

    private StoreDatabase(Path file, OpenFiles.Opened opened) {
        this.file = file;
        this.replica = opened.state().replica();
        this.checkpoint = opened.state().checkpoint().position();
        this.checkpointTree = opened.tree();
        this.files = opened.files();
    }

    /**
     * Opens the database of a node, whose directory must be locked. Creates it, with a new replica id, if it is missing
     * or damaged. A damaged file is kept under another name.
     *
     * @throws ClusterException with {@link Code#DATA_DIR_UNUSABLE} if the file cannot be used, or if pmxcfs or a newer
     *     release has written it; with {@link Code#PROVIDER_MISSING} if the Java runtime has no SQL
     */
    public static Opened open(Path directory) {
        Path file = directory.resolve(NAME);
        try {
            Sqlite.load(directory);
            OpenFiles.Opened opened = Files.exists(file) ? openExisting(file) : create(file);
            return new Opened(new StoreDatabase(file, opened), opened.state(), opened.tree());
        } catch (IOException | DamagedFileException problem) {
            throw new ClusterException(
                    Code.DATA_DIR_UNUSABLE,
                    "cannot open " + file + " (" + problem.getMessage() + "); check the disk and the permissions",
                    problem);
        } catch (NoClassDefFoundError missing) {
            throw new ClusterException(
                    Code.PROVIDER_MISSING,
                    "this Java runtime lacks SQL, which the store needs; add the module java.sql to it"
                            + " (jlink --add-modules java.sql)",
                    missing);
        }
    }

    private static OpenFiles.Opened openExisting(Path file) throws IOException, DamagedFileException {
        try {
            return OpenFiles.open(file);
        } catch (DamagedFileException damaged) {
            LOG.error(
                    "{} is damaged ({}) and is now {}. The node starts with an empty replica, which receives the store from the other nodes",
                    file,
                    damaged.getMessage(),
                    setAside(file));
            return create(file);
        }
    }

    private static OpenFiles.Opened create(Path file) throws IOException, DamagedFileException {
        setAside(file); // the logs of a lost file
        Session.create(file);
        return OpenFiles.open(file);
    }

    /** Renames the files and returns the new name. */
    private static String setAside(Path file) throws IOException {
        String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString().replace(':', '-');
        String name = file.getFileName() + ".damaged-" + time;
        DurableFiles files = new DurableFiles(HostDisk.of(file));
        if (Files.exists(file)) files.rename(file, name); // first: a crash must not leave the file without its log
        List<Path> logs = new ArrayList<>(Journal.paths(file));
        logs.add(Sqlite.log(file));
        for (Path log : logs)
            if (Files.exists(log))
                files.rename(log, name + log.getFileName().toString().substring(NAME.length()));
        return name;
    }

    /**
     * Writes a transaction. When this method returns, its log and its epoch are on disk. A new checkpoint may follow
     * later; until then, the log is kept from the former one on. After an exception, for example because the disk is
     * full, the transaction can be repeated.
     *
     * @param tree the data at the checkpoint of {@code change}; ignored if an earlier change had this checkpoint
     */
    public void write(LogChange change, Tree tree) throws IOException {
        if (change.checkpoint().position() != checkpoint) checkpointTree = tree;
        checkpoint = change.checkpoint().position();
        OpenFiles open = files;
        files = null; // after any failure, even a lack of memory, only the disk knows what has been written
        try {
            if (open == null) open = reopen();
            open.write(change, checkpointTree);
            files = open;
        } catch (IOException | DamagedFileException failed) {
            throw new IOException("cannot write to " + file + ": " + failed.getMessage(), failed);
        } finally {
            if (files == null && open != null) open.abandon();
        }
    }

    /** Continues with what is on disk: the failed transaction or the one before. */
    private OpenFiles reopen() throws IOException, DamagedFileException {
        OpenFiles.Opened opened = OpenFiles.open(file);
        if (opened.state().replica().equals(replica)) return opened.files();
        opened.files().abandon();
        throw new DamagedFileException("the file was replaced");
    }

    /**
     * Closes the database and renames the file, because its data is wrong. {@link #open} then creates a new one.
     *
     * @return the new name
     */
    public String setAside() throws IOException {
        close();
        return setAside(file);
    }

    /** Moves the journal into the database, if the disk allows it, and closes the files. Idempotent. */
    @Override
    public void close() {
        if (files == null) return;
        try {
            files.close();
        } catch (IOException harmless) {
            LOG.warn("could not close {}; its journal is kept: {}", file, harmless.getMessage()); // nothing is lost
        }
        files = null;
    }
}
