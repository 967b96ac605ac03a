package org.quorate.core.store.db;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.quorate.core.store.replica.DurableState;
import org.quorate.core.store.replica.LogChange;
import org.quorate.core.store.replica.LogEntry;
import org.quorate.core.store.replica.LogEntryCodec;
import org.quorate.core.store.tree.Tree;
import org.quorate.core.system.OwnThread;

/**
 * The database and its journal, and the rule for what goes where. A change that only appends to the log goes to the
 * journal; if it has a new checkpoint or fills the journal, another thread then brings the database up to date. All
 * other changes are transactions of the database. Not thread-safe. After an exception, call {@link #abandon}.
 */
final class OpenFiles {
    /**
     * Applied entries only save other replicas a snapshot. If more than this arrive between two checkpoints, they are
     * not written a second time.
     */
    static final int MAX_APPLIED_BYTES = 1 << 20;

    private final Session session;
    private final Journal journal;
    private final SecureRandom random = new SecureRandom();

    /** The log entries that only the journal has. */
    private final List<LogEntry> journaled;

    /** The last change; {@link #journaled} ends where it ends. */
    private LogChange last;

    private Tree lastTree;
    /** The tree in the database, as soon as {@link #background} is done. */
    private Tree savedTree;

    private CompletableFuture<Void> background = CompletableFuture.completedFuture(null);
    /** False until a transaction has replaced the generations that an earlier process may have left incomplete. */
    private boolean isJournalReady;

    /** The open files, and what they contain. */
    record Opened(OpenFiles files, DurableState state, Tree tree) {}

    private OpenFiles(Session.Opened database, Journal journal) throws IOException, DamagedFileException {
        DurableState saved = database.state();
        this.session = database.session();
        this.journal = journal;
        long from = saved.length() + 1;
        journaled = journal.read(database.journal(), from);
        last = new LogChange(saved.store(), saved.epoch(), saved.checkpoint(), saved.first(), from, journaled);
        lastTree = database.tree();
        savedTree = database.tree();
    }

    /** Opens a database and its journal; see {@link Session#open}. */
    static Opened open(Path file) throws IOException, DamagedFileException {
        Session.Opened database = Session.open(file); // first, because it locks the file
        Journal journal = null;
        try {
            journal = Journal.open(file);
            OpenFiles files = new OpenFiles(database, journal);
            return new Opened(files, database.state().after(files.last), database.tree());
        } catch (Throwable failed) {
            if (journal != null) journal.close();
            database.session().close();
            throw failed;
        }
    }

    /** Makes a change durable; {@code tree} is the data at its checkpoint. */
    void write(LogChange change, Tree tree) throws IOException {
        if (background.isDone()) awaitBackground(); // reports its failure
        if (!onlyAppends(change) || !journal.append(change.from(), change.entries())) save(change, tree);
        else if (journal.isFull()
                || change.first() != last.first()
                || !change.checkpoint().equals(last.checkpoint())) saveInBackground(change, tree);
        else journaled.addAll(change.entries());
        last = change;
        lastTree = tree;
    }

    private boolean onlyAppends(LogChange change) {
        return isJournalReady
                && change.from() == last.length() + 1
                && change.epoch().equals(last.epoch())
                && change.store().equals(last.store());
    }

    private void save(LogChange change, Tree tree) throws IOException {
        awaitBackground();
        long generation = random.nextLong();
        session.write(takeJournaled(change), savedTree, tree, generation);
        savedTree = tree;
        journal.begin(generation);
        isJournalReady = true;
    }

    private void saveInBackground(LogChange change, Tree tree) throws IOException {
        awaitBackground(); // the next generation overwrites the file that it has taken over
        long generation = journal.generation() + 1;
        journal.begin(generation);
        LogChange all = takeJournaled(change);
        Tree before = savedTree;
        savedTree = tree;
        CompletableFuture<Void> done = new CompletableFuture<>();
        Runnable transaction = () -> {
            try {
                session.write(all, before, tree, generation);
                done.complete(null);
            } catch (Throwable failed) {
                done.completeExceptionally(failed);
            }
        };
        try {
            OwnThread.newThread(Thread.currentThread().getName() + "-checkpoint", transaction)
                    .start();
        } catch (OutOfMemoryError noThread) {
            transaction.run();
        }
        background = done;
    }

    private void awaitBackground() throws IOException {
        try {
            background.join();
        } catch (CompletionException failed) {
            Throwable cause = failed.getCause();
            throw new IOException(cause instanceof IOException ? cause.getMessage() : String.valueOf(cause), cause);
        }
    }

    /** Returns the transaction that takes the database to the state after {@code change}. */
    private LogChange takeJournaled(LogChange change) {
        long journaledFrom = last.length() + 1 - journaled.size();
        long from = Math.min(change.from(), Math.max(change.first(), journaledFrom));
        List<LogEntry> entries = new ArrayList<>();
        for (long position = from; position < change.from(); position++)
            entries.add(journaled.get((int) (position - journaledFrom)));
        entries.addAll(change.entries());
        journaled.clear();

        long first = change.first();
        List<LogEntry> applied =
                entries.subList(0, (int) Math.max(0, change.checkpoint().position() + 1 - from));
        if (applied.stream().mapToLong(LogEntryCodec::bytes).sum() > MAX_APPLIED_BYTES) {
            from += applied.size();
            first = from;
            applied.clear();
        }
        return new LogChange(change.store(), change.epoch(), change.checkpoint(), first, from, entries);
    }

    /** Moves the journal into the database, deletes it, and closes the database. */
    void close() throws IOException {
        try {
            awaitBackground();
            long end = last.length() + 1;
            // a killed process may have left a transaction that is visible, but not synced
            if (!journaled.isEmpty() || (!isJournalReady && !journal.isEmpty()))
                save(
                        new LogChange(last.store(), last.epoch(), last.checkpoint(), last.first(), end, List.of()),
                        lastTree);
            journal.delete();
        } finally {
            abandon();
        }
    }

    /** Closes the files as they are. */
    void abandon() {
        background.exceptionally(reportedOrRepeated -> null).join();
        journal.close();
        session.close();
    }
}
