package org.quorate.examples.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterStore;
import org.quorate.Commit;
import org.quorate.StoreSnapshot;
import org.quorate.Transaction;

/**
 * Copies many entries into the store, all or none: first into a new directory, with as many transactions as necessary,
 * and from there to their places with one. Waits for the store, so it needs a thread of its own.
 */
final class StoreImport {
    /** Where the next transaction begins, unless a single value is larger. */
    private static final int BATCH_BYTES = 500_000;

    private static final int BATCH_STEPS = 256;

    /** Values whose writer is gone, and the configuration and locks of the cluster from which the file comes. */
    private static final String KEPT = "(" + ClusterStore.EPHEMERAL + "|" + ClusterStore.CLUSTER + ")(/.*)?";

    private final ClusterStore store;
    private final String draft = "import-" + UUID.randomUUID();
    /** The entries that are moved at the end. */
    private final TreeSet<String> top = new TreeSet<>();

    private Transaction next = Transaction.begin();
    private int nextBytes;

    private StoreImport(ClusterStore store) {
        this.store = store;
    }

    /**
     * Copies everything in {@code source}: a directory, or a file that the store can read. Replaces entries of the same
     * name in the directory {@code target}, which is empty for the root, and keeps its other entries.
     */
    static Commit run(ClusterStore store, Path source, String target) {
        StoreImport copy = new StoreImport(store);
        try {
            if (Files.isDirectory(source)) copy.addFiles(source);
            else copy.addAll(store.admin().read(source).join());
            return copy.finish(target);
        } catch (CompletionException failed) {
            throw copy.undo(failed);
        }
    }

    /** Deletes what was copied, and returns the reason of the failure. */
    private RuntimeException undo(CompletionException failure) {
        String why = Failures.message(failure);
        if (Failures.reason(failure).equals(Code.STORE_FULL.name()))
            why += "; until an import is complete, the store has the former entries, too: delete them first";
        try {
            if (store.get(draft).isPresent()) store.delete(draft).join();
        } catch (CompletionException remains) {
            why += "; delete the incomplete copy in \"" + draft + "\"";
        }
        return new AdminException(why, Failures.reason(failure));
    }

    private void addAll(StoreSnapshot snapshot) {
        snapshot.walk("").forEach(entry -> {
            if (entry.path().matches(KEPT)) return;
            if (entry.isDirectory()) add(entry.path(), 0, path -> next.createDirectory(path));
            else add(entry.path(), entry.size(), path -> next.put(path, entry.value()));
        });
    }

    private void addFiles(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : (Iterable<Path>) files.skip(1)::iterator) {
                String path = directory.relativize(file).toString().replace('\\', '/');
                if (Files.isDirectory(file)) add(path, 0, to -> next.createDirectory(to));
                else {
                    byte[] value = Files.readAllBytes(file);
                    add(path, value.length, to -> next.put(to, value));
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private interface Step {
        Transaction to(String path);
    }

    private void add(String path, int bytes, Step step) {
        if (nextBytes + bytes > BATCH_BYTES || next.steps().size() >= BATCH_STEPS) send();
        next = step.to(draft + "/" + path);
        nextBytes += bytes;
        top.add(path.replaceFirst("/.*", ""));
    }

    private void send() {
        if (next.steps().isEmpty()) return;
        store.commit(next).join();
        next = Transaction.begin();
        nextBytes = 0;
    }

    private Commit finish(String target) {
        send();
        for (String name : top) next = next.move(draft + "/" + name, target.isEmpty() ? name : target + "/" + name);
        return store.commit(next.delete(draft)).join();
    }
}
