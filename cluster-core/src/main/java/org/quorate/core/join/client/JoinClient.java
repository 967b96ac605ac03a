package org.quorate.core.join.client;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import org.quorate.core.config.LocalHost;
import org.quorate.core.files.HostDisk;
import org.quorate.core.files.NodeDirectory;
import org.quorate.core.join.auth.Credential;

/**
 * Makes the node of a directory a member of a cluster. If that fails, everything stays as it was. Every method blocks
 * and holds the directory's lock. Does not start the node. An interrupted join is undone by the next join or by
 * {@link #undoInterrupted}; until then, {@link NodeDirectory#readWhole} refuses the directory.
 */
public final class JoinClient {
    private final Path directory;
    private final JoinerHost joiner;
    private final JoinJournal journal;

    /** Creates a client for the absolute path {@code directory}. */
    public JoinClient(Path directory, JoinerHost joiner) {
        this.directory = directory;
        this.joiner = joiner;
        this.journal = new JoinJournal(directory, joiner.disk());
    }

    /**
     * Creates a client for {@code directory}, which need not exist.
     *
     * @param probe tests the links; empty if that is not possible, which causes a warning
     */
    public static JoinClient of(
            Path directory, LocalHost host, Clock clock, Optional<LinkProbe> probe, JoinListener listener) {
        Path path = directory.toAbsolutePath();
        try {
            return new JoinClient(
                    path,
                    new JoinerHost(
                            host, clock, new SecureRandom(), HostDisk.of(path), probe, JoinTimes.USUAL, listener));
        } catch (IOException refused) {
            throw JoinFailure.unusable(path, refused);
        }
    }

    /**
     * Joins a cluster. First undoes an interrupted join of this directory.
     *
     * @param credential the password or token; the caller closes it
     * @throws JoinFailure with all problems, or the error
     */
    public JoinResult join(JoinOptions options, Credential credential) {
        try (JoinLock lock = new JoinLock(directory, joiner.disk())) {
            lock.tryLock();
            if (lock.isHeld()) undo();
            return new JoinAttempt(directory, joiner, journal, options, credential, lock).run();
        } catch (IOException refused) {
            throw JoinFailure.unusable(directory, refused);
        }
    }

    /** Undoes an interrupted join, if there is one, and restores the files of a former cluster. */
    public void undoInterrupted() {
        try (JoinLock lock = new JoinLock(directory, joiner.disk())) {
            lock.tryLock();
            lock.check();
            if (lock.isHeld()) undo();
        } catch (IOException refused) {
            throw JoinFailure.unusable(directory, refused);
        }
    }

    private void undo() throws IOException {
        if (!NodeDirectory.at(directory).isJoinPending()) return;
        joiner.step(JoinStep.UNDOING, "undoing an interrupted join");
        journal.undo();
    }
}
