package org.quorate.core.join.client;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.core.files.DataDirectory;
import org.quorate.core.files.DirectoryLock;

/** The lock of a joining node's directory, which may not exist yet. Used by one thread. */
final class JoinLock implements AutoCloseable {
    private final DataDirectory directory;
    private @Nullable DirectoryLock lock;
    private @Nullable ClusterException inUse;

    JoinLock(DataDirectory directory) {
        this.directory = directory;
    }

    /** Locks the directory if it exists and no other node uses it. */
    void tryLock() throws IOException {
        if (!Files.isDirectory(directory.path())) return;
        try {
            lock = directory.lock();
        } catch (ClusterException refused) {
            inUse = refused;
        }
    }

    /** Creates the directory if it is missing, and locks it. Throws if another node uses it. */
    void lock() throws IOException {
        check();
        if (lock == null) lock = directory.lock();
    }

    /** Throws if another node uses the directory. */
    void check() {
        if (inUse != null) throw inUse;
    }

    boolean isHeld() {
        return lock != null;
    }

    /** Returns why the directory cannot be locked. */
    Optional<ClusterException> problem() {
        return Optional.ofNullable(inUse);
    }

    @Override
    public void close() throws IOException {
        if (lock != null) lock.close();
    }
}
