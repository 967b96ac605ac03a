package org.quorate.core.join.client;

import java.io.IOException;
import java.security.KeyPair;
import java.util.concurrent.TimeoutException;
import org.quorate.core.files.DataDirectory;
import org.quorate.core.files.DurableFiles;
import org.quorate.core.join.auth.ClusterSecret;
import org.quorate.core.join.auth.Credential;
import org.quorate.core.pki.CertificateAuthority;
import org.quorate.core.pki.Identity;

/**
 * Makes the node of a directory a member of a cluster. If that fails, everything stays as it was. Every method blocks
 * and holds the directory's lock. Does not start the node. An interrupted join is undone by the next join or by
 * {@link #undoInterrupted}; until then, {@link DataDirectory#readWhole} refuses the directory.
 */
public final class JoinClient {
    private final DataDirectory directory;
    private final JoinerHost joiner;
    private final JoinJournal journal;

    /** Creates a client for {@code directory}, which need not exist. */
    public JoinClient(DataDirectory directory, JoinerHost joiner) {
        this.directory = directory;
        this.joiner = joiner;
        this.journal = new JoinJournal(directory.path(), directory.disk());
    }

    /**
     * Joins a cluster. First undoes an interrupted join of this directory.
     *
     * @param credential the password or token; the caller closes it
     * @throws JoinFailure with all problems, or the error
     */
    public JoinResult join(JoinOptions options, Credential credential) {
        try (JoinLock lock = new JoinLock(directory)) {
            lock.tryLock();
            if (lock.isHeld()) undo();
            return new JoinAttempt(directory, joiner, journal, options, credential, lock).run();
        } catch (IOException refused) {
            throw JoinFailure.unusable(directory.path(), refused);
        }
    }

    /**
     * Joins a cluster of replicas with their secret. Waits for the secret's key first, if it is not derived yet.
     *
     * @throws JoinFailure with all problems, or the error
     */
    public JoinResult join(JoinOptions options, ClusterSecret secret) {
        try (Credential credential = secret.credential(Long.MAX_VALUE)) {
            return join(options, credential);
        } catch (TimeoutException stopping) {
            throw new JoinFailure(JoinFailure.Why.INTERRUPTED, "interrupted before the join", stopping);
        }
    }

    /**
     * Returns the identity of a replica without a cluster: a self-signed certificate for {@code join.key}, the key of
     * the next join. Creates the directory and the key if they are missing. Does not take the directory's lock.
     */
    public Identity ownIdentity() {
        JoinJournal.JoinKey key = journal.key(directory.random());
        try {
            new DurableFiles(directory.disk()).createDirectories(directory.path());
            journal.save(key);
        } catch (IOException refused) {
            throw JoinFailure.unusable(directory.path(), refused);
        }
        return CertificateAuthority.selfSigned(
                new KeyPair(key.open(), key.secret()), directory.clock().instant(), directory.random());
    }

    /** Undoes an interrupted join, if there is one, and restores the files of a former cluster. */
    public void undoInterrupted() {
        try (JoinLock lock = new JoinLock(directory)) {
            lock.tryLock();
            lock.check();
            if (lock.isHeld()) undo();
        } catch (IOException refused) {
            throw JoinFailure.unusable(directory.path(), refused);
        }
    }

    private void undo() throws IOException {
        if (!directory.isJoinPending()) return;
        joiner.step(JoinStep.UNDOING, "undoing an interrupted join");
        journal.undo();
    }
}
