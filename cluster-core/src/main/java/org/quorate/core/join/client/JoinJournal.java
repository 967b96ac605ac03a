package org.quorate.core.join.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.quorate.core.config.CorosyncConf;
import org.quorate.core.files.ClusterBackup;
import org.quorate.core.files.ClusterFiles;
import org.quorate.core.files.Disk;
import org.quorate.core.files.DurableFiles;
import org.quorate.core.files.FileFormat;
import org.quorate.core.files.NodeFiles;
import org.quorate.core.join.wire.JoinMessage.Admitted;
import org.quorate.core.json.StrictJson;
import org.quorate.core.json.StrictJson.Malformed;
import org.quorate.core.pki.CertificateAuthority;
import org.quorate.core.pki.CertificateRequest;
import org.quorate.core.pki.Pem;
import org.quorate.core.pki.Signatures;

/**
 * Writes the files of a joining node. The node is a member as soon as {@link #complete} has renamed
 * {@code join.pending}; until then, {@link #undo} restores the former files. Requires the directory's lock.
 */
final class JoinJournal {
    private final Path directory;
    private final DurableFiles files;
    private final ClusterFiles clusterFiles;
    private final ClusterBackup backups;

    JoinJournal(Path directory, Disk disk) {
        this.directory = directory;
        this.files = new DurableFiles(disk);
        this.clusterFiles = new ClusterFiles(directory, disk);
        this.backups = new ClusterBackup(directory, disk);
    }

    /**
     * The key of a joining node.
     *
     * @param secret the private key
     * @param open the public key
     * @param request a certificate request for the public key
     */
    record JoinKey(PrivateKey secret, PublicKey open, String request) {
        @Override
        public String toString() {
            return "key of joining node " + CertificateRequest.joiner(open);
        }
    }

    /** Returns the key of an earlier attempt, or a new key that is not on disk yet. */
    JoinKey key(SecureRandom random) {
        byte[] text = {};
        byte[] pem = {};
        try {
            if (exists(NodeFiles.JOIN_KEY)) {
                text = NodeFiles.read(directory, NodeFiles.JOIN_KEY);
                StrictJson in = StrictJson.parse(text);
                FileFormat.check(directory.resolve(NodeFiles.JOIN_KEY), in);
                pem = in.string("key", 4096).getBytes(StandardCharsets.US_ASCII);
                String request = in.string("request", 8192);
                Optional<PublicKey> open = CertificateRequest.key(request);
                PrivateKey secret = Pem.key(pem);
                if (open.isPresent() && Signatures.belong(open.get(), secret))
                    return new JoinKey(secret, open.get(), request);
            }
        } catch (IOException | Malformed | GeneralSecurityException damaged) {
            // continue with a new key
        } finally {
            Arrays.fill(text, (byte) 0);
            Arrays.fill(pem, (byte) 0);
        }
        KeyPair pair = CertificateAuthority.newKey(random);
        return new JoinKey(pair.getPrivate(), pair.getPublic(), CertificateRequest.of(pair));
    }

    /** Returns whether the directory contains files of a former cluster. */
    boolean hasFormerState() throws IOException {
        return !backups.present().isEmpty();
    }

    /** Writes the key, which {@link #key} returns from now on. */
    void save(JoinKey key) throws IOException {
        byte[] pem = Pem.of(key.secret());
        byte[] text = new StrictJson()
                .with("key", new String(pem, StandardCharsets.US_ASCII))
                .with("request", key.request())
                .text();
        try {
            files.replace(directory.resolve(NodeFiles.JOIN_KEY), text, NodeFiles.SECRET);
        } finally {
            Arrays.fill(pem, (byte) 0);
            Arrays.fill(text, (byte) 0);
        }
    }

    /** Writes the key and the record of the join, and moves the files of a former cluster to a backup. */
    JoinRecord begin(JoinKey key, int port, Instant now) throws IOException {
        save(key);
        String backup = hasFormerState() ? backups.newBackup(now) : "";
        if (!backup.isEmpty()) backups.keep(backup);
        JoinRecord record = new JoinRecord(port, backup, List.of());
        write(record);
        if (!backup.isEmpty()) backups.remove();
        return record;
    }

    /** Writes everything that the cluster has sent. The last step makes this node a member. */
    void complete(JoinRecord record, Admitted given, CorosyncConf conf, PrivateKey key) throws IOException {
        clusterFiles.writeKey(given.key().copy());
        clusterFiles.writeAuthority(
                given.authorityKey().copy(), given.authority().getBytes(StandardCharsets.UTF_8));
        clusterFiles.writeNodeKey(Pem.of(key));
        clusterFiles.writeCertificate(given.certificate().getBytes(StandardCharsets.UTF_8));
        if (given.phase().isPresent()) clusterFiles.writePhase(given.phase().get());
        clusterFiles.writeConf(conf);
        write(record);
        files.rename(directory.resolve(NodeFiles.JOIN_PENDING), NodeFiles.JOIN_MEMBERS);
    }

    /** Deletes the key file of a complete join, the credentials of a former cluster, and old backups. */
    void cleanUp() throws IOException {
        backups.forgetCredentials();
        backups.prune();
    }

    /**
     * Undoes the join in progress, if there is one. Can be interrupted at any point and repeated. Keeps the key for the
     * next attempt.
     */
    void undo() throws IOException {
        Optional<JoinRecord> record = JoinRecord.pending(directory);
        if (record.isEmpty()) return;
        backups.remove();
        if (!record.get().backup().isEmpty()) backups.restore(record.get().backup());
        files.delete(directory.resolve(NodeFiles.JOIN_PENDING));
    }

    private void write(JoinRecord record) throws IOException {
        files.replace(directory.resolve(NodeFiles.JOIN_PENDING), record.text(), NodeFiles.PUBLIC);
    }

    private boolean exists(String name) {
        return Files.exists(directory.resolve(name));
    }
}
