package org.quorate.core.reconfig;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.config.CorosyncConf;
import org.quorate.core.files.ClusterBackup;
import org.quorate.core.files.ClusterFiles;
import org.quorate.core.files.ConfFile;
import org.quorate.core.files.DeviceCertificates;
import org.quorate.core.files.Digests;
import org.quorate.core.files.Disk;
import org.quorate.core.files.DurableFiles;
import org.quorate.core.files.FileFormat;
import org.quorate.core.files.NodeDirectory;
import org.quorate.core.files.NodeFiles;
import org.quorate.core.files.Roster;
import org.quorate.core.files.SealedDevice;
import org.quorate.core.json.StrictJson;
import org.quorate.core.json.StrictJson.Malformed;
import org.quorate.core.pki.KeyEnvelope;
import org.quorate.core.reconfig.CommittedConfig.SealedKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a node that a change of the configuration replaces: first the keys, then corosync.conf, then the roster.
 * After a crash in between, they are completed from the store. Every method blocks. Thread-safe, also with other objects
 * for the same directory.
 */
public final class ChangeFiles {
    /** The file name of the roster. */
    public static final String ROSTER = NodeFiles.ROSTER;

    static final String CONF = "corosync.conf";
    static final String BACKUP = "backup";
    private static final String DRAFT = ".corosync.conf.draft.new";
    private static final Logger LOG = LoggerFactory.getLogger(ChangeFiles.class);

    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> PUBLIC = PosixFilePermissions.fromString("rw-r--r--");
    private static final int MAX_FILE_BYTES = 4 << 20;

    private final Path folder;
    private final DurableFiles files;
    private final ClusterFiles clusterFiles;
    private final Disk disk;
    private final Clock clock;

    /** Manages the files in {@code folder}. */
    public ChangeFiles(Path folder, Disk disk, Clock clock) {
        this.folder = folder.toAbsolutePath();
        this.files = new DurableFiles(disk);
        this.clusterFiles = new ClusterFiles(this.folder, disk);
        this.disk = disk;
        this.clock = clock;
    }

    /** The content of the files; {@code keyId} identifies the key. */
    record Stored(CorosyncConf conf, String text, String rosterText, Roster roster, String keyId) {
        /** Returns the SHA-256 of corosync.conf and its roster. */
        String digest() {
            return Digests.of(text + "\0" + rosterText);
        }

        long version() {
            return conf.toClusterConfig().configVersion();
        }

        /** Whether somebody has edited corosync.conf by hand since the last change of the cluster. */
        boolean isEdited() {
            return !rosterText.isEmpty() && !roster.digest().equals(Digests.of(text));
        }
    }

    /**
     * Reads the files.
     *
     * @throws ClusterException if a file is missing or damaged
     */
    Stored read() {
        Path conf = confFile();
        CorosyncConf read = ConfFile.read(conf);
        try {
            String text = new String(bytes(conf), StandardCharsets.UTF_8);
            String rosterText =
                    isThere(ROSTER) ? new String(bytes(folder.resolve(ROSTER)), StandardCharsets.UTF_8) : "";
            Roster roster = rosterText.isEmpty()
                    ? Roster.none(read.toClusterConfig().configVersion(), text)
                    : Roster.parse(rosterText.getBytes(StandardCharsets.UTF_8));
            byte[] key = ConfFile.key(read);
            try {
                return new Stored(read, text, rosterText, roster, Digests.ofKey(key));
            } finally {
                Arrays.fill(key, (byte) 0);
            }
        } catch (Malformed wrong) {
            FileFormat.check(folder, List.of(ROSTER));
            throw unusable(ROSTER + " cannot be read: " + wrong.getMessage() + "; take it from another node", wrong);
        } catch (IOException failed) {
            throw unusable("the files in it cannot be read (" + failed + "); check its permissions", failed);
        }
    }

    /** Returns the certificate of this node; empty if it has none. */
    Optional<String> certificate() {
        try {
            return Optional.of(NodeDirectory.at(folder).certificate());
        } catch (ClusterException none) {
            return Optional.empty();
        }
    }

    /** Returns the roster, which has no certificates if there is no file. */
    public Roster roster() {
        return read().roster();
    }

    /**
     * Returns the fingerprint that identifies a node: that of its public key, which a renewed certificate keeps. Returns
     * that of the certificate if it is damaged, and an empty text if there is none.
     */
    public static String key(Roster.@Nullable Entry entry) {
        if (entry == null) return "";
        try {
            return KeyEnvelope.publicKey(entry.pem());
        } catch (ClusterException damaged) {
            return entry.fingerprint();
        }
    }

    /**
     * Whether this node has the committed configuration or a newer one, which may be one that was edited by hand. The
     * versions decide.
     */
    boolean isCurrent(CommittedConfig committed) {
        Stored here = read();
        long version = version(committed.text());
        return version < here.version()
                || (version == here.version()
                        && revision(committed.roster(), committed.text())
                                <= here.roster().revision());
    }

    /** Whether this node has exactly the committed corosync.conf. */
    boolean has(CommittedConfig committed) {
        return read().text().equals(committed.text());
    }

    /** Whether the version of this node's corosync.conf is higher than the committed one. */
    boolean isAhead(CommittedConfig committed) {
        return read().version() > version(committed.text());
    }

    /** Puts the committed configuration in place. Makes a backup of a configuration that was edited by hand. */
    void install(CommittedConfig committed) throws IOException {
        synchronized (ChangeFiles.class) {
            replace(committed);
        }
    }

    private void replace(CommittedConfig committed) throws IOException {
        checkFormat(committed.roster());
        Stored here = read();
        boolean isEdited =
                here.isEdited() || (here.rosterText().isEmpty() && here.version() == version(committed.text()));
        if (isEdited && !here.text().equals(committed.text()))
            LOG.warn(
                    "{}: corosync.conf was edited by hand; it was replaced by that of the cluster and is now in {}",
                    folder,
                    keep());
        if (committed.sealedKey().isPresent()) placeKey(committed.sealedKey().get());
        place(here, committed.text(), committed.roster());
    }

    private static long version(String text) {
        return CorosyncConf.parse(text, "the configuration of the cluster")
                .toClusterConfig()
                .configVersion();
    }

    /**
     * Checks that there is room for another configuration, by writing it beside the present one.
     *
     * @throws IOException if the disk is full or fails
     */
    synchronized void checkRoom(String text) throws IOException {
        Path draft = folder.resolve(DRAFT);
        files.replace(draft, text.getBytes(StandardCharsets.UTF_8), PRIVATE);
        files.delete(draft);
    }

    /**
     * Puts in place what the others have changed while this node was away, after a backup of a configuration that was
     * edited here.
     *
     * @param roster empty if they have not given it
     * @param key stays the caller's
     * @return whether anything was replaced; not if this node has the same or something newer
     */
    public boolean renew(String text, String roster, byte[] key) throws IOException {
        synchronized (ChangeFiles.class) {
            return replace(text, roster, key);
        }
    }

    private boolean replace(String text, String roster, byte[] key) throws IOException {
        checkFormat(roster);
        Stored here = read();
        long ours = here.version();
        long theirs = version(text);
        boolean sameKey = Digests.ofKey(key).equals(here.keyId());
        long revision = revision(roster, text);
        if (theirs < ours
                || (theirs == ours && sameKey && revision <= here.roster().revision())) return false;
        if (here.isEdited()) keep();
        if (!sameKey) clusterFiles.writeKey(here.conf(), key);
        place(here, text, revision == 0 ? here.rosterText() : roster);
        return true;
    }

    /** Returns the revision of a roster; 0 if it does not belong to {@code text}. */
    private static long revision(String roster, String text) {
        return parsed(roster)
                .filter(read -> read.digest().equals(Digests.of(text)))
                .map(Roster::revision)
                .orElse(0L);
    }

    /** Refuses a roster of other nodes with which this node could not start again. */
    private static void checkFormat(String roster) {
        try {
            long format = StrictJson.parse(roster.getBytes(StandardCharsets.UTF_8), Roster.MAX_BYTES)
                    .format();
            if (format > FileFormat.JSON)
                throw new ClusterException(
                        Code.INCOMPATIBLE,
                        "the cluster's " + ROSTER + " has format " + format
                                + ", but this version of Quorate reads up to format " + FileFormat.JSON
                                + "; upgrade this node");
        } catch (Malformed none) {
            // a cluster that was never changed has no roster
        }
    }

    private static Optional<Roster> parsed(String roster) {
        try {
            return Optional.of(Roster.parse(roster.getBytes(StandardCharsets.UTF_8)));
        } catch (Malformed none) {
            return Optional.empty();
        }
    }

    private Path confFile() {
        return NodeDirectory.at(folder).confFile();
    }

    private void place(Stored here, String text, String roster) throws IOException {
        Optional<SealedDevice> device = parsed(roster).flatMap(Roster::device);
        if (device.isPresent()) placeDevice(device.get());
        else if (here.roster().device().isPresent()) DeviceCertificates.delete(folder.resolve(NodeFiles.DEVICE), files);
        if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes(confFile()))) clusterFiles.writeConf(text);
        files.replace(folder.resolve(ROSTER), roster.getBytes(StandardCharsets.UTF_8), PUBLIC);
    }

    private void placeDevice(SealedDevice sealed) throws IOException {
        Optional<DeviceCertificates> device = device(sealed);
        if (device.isPresent()) device.get().write(folder.resolve(NodeFiles.DEVICE), files);
    }

    /** Decrypts the certificates for the quorum device; empty if this node cannot, which must not block other changes. */
    Optional<DeviceCertificates> device(SealedDevice sealed) {
        try {
            return Optional.of(sealed.open(NodeDirectory.at(folder).identity()));
        } catch (ClusterException unreadable) {
            Optional<DeviceCertificates> copy = sealed.copyIn(folder.resolve(NodeFiles.DEVICE));
            if (copy.isPresent()) return copy;
            LOG.warn(
                    "{}: cannot read the key for the quorum device ({}); if the directory qdevice is missing here, copy it"
                            + " from another node",
                    folder,
                    unreadable.getMessage());
            return Optional.empty();
        }
    }

    private void placeKey(SealedKey sealed) throws IOException {
        CorosyncConf present = ConfFile.read(confFile());
        Path place = clusterFiles.keyFile(present);
        byte[] former = Files.exists(place) ? bytes(place) : new byte[0];
        byte[] fresh = {};
        try {
            if (Digests.ofKey(former).equals(sealed.id())) return;
            fresh = opened(sealed);
            clusterFiles.writeKey(present, fresh);
        } finally {
            Arrays.fill(former, (byte) 0);
            Arrays.fill(fresh, (byte) 0);
        }
    }

    /** Decrypts a sealed key. The caller wipes the array. */
    byte[] opened(SealedKey sealed) {
        byte[] envelope;
        try {
            envelope = Base64.getDecoder().decode(sealed.envelope());
        } catch (IllegalArgumentException wrong) {
            throw new ClusterException(Code.KEY_UNUSABLE, "the sealed key is not Base64", wrong);
        }
        byte[] key = KeyEnvelope.open(envelope, NodeDirectory.at(folder).identity());
        if (Digests.ofKey(key).equals(sealed.id())) return key;
        Arrays.fill(key, (byte) 0);
        throw new ClusterException(Code.KEY_UNUSABLE, "the sealed key is another one than was announced");
    }

    private Path keep() throws IOException {
        ClusterBackup former = new ClusterBackup(folder, disk);
        Path backup = former.backup(former.newBackup(clock.instant()));
        for (String name : List.of(CONF, ROSTER))
            if (isThere(name)) files.replace(backup.resolve(name), bytes(folder.resolve(name)), PRIVATE);
        former.prune();
        return backup;
    }

    /** Moves the files of a stopped node to a backup, and returns its directory. */
    public Path setAside() throws IOException {
        return new ClusterBackup(folder, disk).setAside(clock.instant());
    }

    private boolean isThere(String name) {
        return Files.exists(folder.resolve(name), LinkOption.NOFOLLOW_LINKS);
    }

    private static byte[] bytes(Path file) throws IOException {
        if (Files.size(file) > MAX_FILE_BYTES) throw new IOException(file + " has " + Files.size(file) + " bytes");
        return Files.readAllBytes(file);
    }

    private ClusterException unusable(String what, Exception cause) {
        return new ClusterException(Code.DATA_DIR_UNUSABLE, "the data directory " + folder + ": " + what, cause);
    }
}
