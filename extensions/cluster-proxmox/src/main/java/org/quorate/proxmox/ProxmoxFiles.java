package org.quorate.proxmox;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterException;
import org.quorate.Registration;
import org.quorate.StoreEntry;
import org.quorate.StoreListener;
import org.quorate.StoreSnapshot;

/**
 * The files that Proxmox VE has below {@code /etc/pve}, with paths such as {@code nodes/pve1/qemu-server/100.conf}.
 * Thread-safe.
 *
 * <p><b>This is not a {@link org.quorate.ClusterStore}.</b> It has no transactions, conditions or fencing tokens, no other
 * node confirms a change, and a complete change is lost if a node with another history takes the lead.
 *
 * <p><b>Reading</b> never waits. The files are kept in memory: there are none until {@link #whenCurrent}, and without
 * quorum or a daemon the last ones stay. Versions grow, unless the daemons go back to an older tree. Secrets are hidden
 * without {@link ProxmoxNode.Builder#showSecrets}. The files that each daemon makes up, such as {@code .members}, and its
 * links, such as {@code local}, do not exist here. In a name that is not UTF-8, each stray byte <i>b</i> appears as the
 * lone surrogate U+DC00 + <i>b</i>.
 *
 * <p><b>Changes</b> need {@link ProxmoxNode.Builder#allowWrites}. A change is visible here when its future completes. An
 * invalid path throws an {@link IllegalArgumentException}. The futures fail with a {@link ClusterException}:
 *
 * <ul>
 *   <li>{@link ClusterException.Code#READ_ONLY} unless {@link Status#isWritable}; they wait up to 10 s for a
 *       synchronisation that is under way
 *   <li>{@link ClusterException.Code#OUTCOME_UNKNOWN} if this node or all daemons have left meanwhile
 *   <li>{@link ClusterException.Code#NOT_FOUND} or {@link ClusterException.Code#CONFLICT} if the files do not allow them
 *   <li>{@link ClusterException.Code#REFUSED} for {@code corosync.conf}, {@code priv/lock}, hidden secrets, and the names
 *       that the daemons make up
 *   <li>{@link ClusterException.Code#STORE_FULL} if the files would exceed Proxmox's 128 MiB
 *   <li>{@link ClusterException.Code#QUEUE_FULL} if 64 changes are under way, and {@link ClusterException.Code#CLOSED}
 * </ul>
 *
 * <p>Listeners and the stages of futures run on threads of their own, so they may wait.
 *
 * <p>Only Quorate implements this interface.
 */
public interface ProxmoxFiles {
    /** Maximum size of a file: 1 MiB. */
    int MAX_FILE_BYTES = 1 << 20;

    /** Returns the entry at {@code path}. */
    default Optional<StoreEntry> get(String path) {
        return snapshot().get(path);
    }

    /** Returns the entries of {@code directory}; the root is {@code ""}. */
    default List<StoreEntry> list(String directory) {
        return snapshot().list(directory);
    }

    /** Returns the newest version that this node has seen with quorum. */
    StoreSnapshot snapshot();

    /**
     * Watches the entry at {@code path} and everything below it. The listener receives the present entries first, as soon
     * as this node has any, and then every change. Changes are merged if it is slow or the node was away. Proxmox's tools
     * write a file as {@code NAME.tmp.PID} and rename that, and the listener sees both steps.
     *
     * @throws ClusterException with {@link ClusterException.Code#QUEUE_FULL} if this node already has 1024 watches, with
     *     {@link ClusterException.Code#CLOSED} if it has stopped
     */
    Registration watch(String path, StoreListener listener);

    /**
     * Creates or replaces a file in a directory that exists. No reader sees a part of it. Copies the content.
     *
     * @throws IllegalArgumentException if it has more than {@link #MAX_FILE_BYTES}
     */
    CompletableFuture<Void> put(String path, byte[] content);

    /** Like {@link #put(String, byte[])}, with {@code text} in UTF-8. */
    default CompletableFuture<Void> put(String path, String text) {
        return put(path, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates a directory and those above it, unless they exist. */
    CompletableFuture<Void> createDirectory(String path);

    /** Deletes a file or an empty directory. */
    CompletableFuture<Void> delete(String path);

    /**
     * Renames a file, which replaces a file at {@code to}, or an empty directory, which replaces nothing. Moving the file of
     * a guest assigns it to another node, and does not stop or migrate it.
     */
    CompletableFuture<Void> move(String from, String to);

    /**
     * Takes the lock {@code priv/lock/NAME}, which excludes Proxmox's tools; they use names such as {@code storage-local}.
     * Fails like a change, with {@link ClusterException.Code#TIMEOUT} if another holder still has it after {@code wait},
     * and with {@link ClusterException.Code#REFUSED} for the names of Proxmox's HA manager, which begin with {@code ha_}.
     * The lock of a holder that has died is free after 120 s. Cancelling the future withdraws the request.
     * After a {@code get} that has timed out, the lock is released unless it is collected within three seconds.
     *
     * @param wait zero to one day
     */
    CompletableFuture<ProxmoxLock> lock(String name, Duration wait);

    /**
     * Takes the {@linkplain #lock lock} that Proxmox's tools take to change a file such as {@code storage.cfg}. That is
     * {@code file-storage_cfg}, as for any other path, but HA, the firewall, SDN and {@code authkey.pub} have locks of
     * their own. The file of a guest and {@code nodes/NAME/config} are locked on one node alone, so they are refused.
     */
    CompletableFuture<ProxmoxLock> lockFile(String path, Duration wait);

    /** Returns whether the files are current and writable. */
    Status status();

    /**
     * Completes when the files are current; at once if they are. Fails with {@link ClusterException.Code#CLOSED} if the
     * node stops first.
     */
    CompletableFuture<Void> whenCurrent();

    /**
     * The state of this node's copy.
     *
     * @param isCurrent whether it follows a daemon, and this node has quorum
     * @param isWritable whether it is current, and changes are allowed
     * @param version of {@link #snapshot}; 0 if there are no files yet
     * @param message for people: why it is not current or not writable, or else that it is
     */
    record Status(boolean isCurrent, boolean isWritable, long version, String message) {}
}
