package org.quorate.proxmox;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterManager;

/**
 * A member of a Proxmox VE cluster. It has a live copy of the cluster's files, and follows the changes of its
 * configuration. It never supplies files to the other nodes, and Proxmox VE shows it as offline. Thread-safe.
 */
public final class ProxmoxNode implements AutoCloseable {
    private final ClusterManager cluster;
    private final Membership membership;
    private final ProxmoxFiles files;

    ProxmoxNode(ClusterManager cluster, ConfigFile config, Membership.Options options) {
        this.cluster = cluster;
        membership = new Membership(cluster, config, options);
        files = membership.files();
        membership.start();
    }

    /** Returns a new builder. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the node in the ring. Its listeners must not block: this node leaves the files if one does for 1.5 s. */
    public ClusterManager cluster() {
        return cluster;
    }

    /** Returns the files below {@code /etc/pve}. */
    public ProxmoxFiles files() {
        return files;
    }

    /** Returns all nodes of the cluster's list with this one, by id. */
    public List<NodeInfo> nodes() {
        return membership.nodes();
    }

    /** Returns the guests that {@link ProxmoxFiles#snapshot} has, by id. */
    public List<Guest> guests() {
        return membership.guests();
    }

    /**
     * Gives the locks back and stops the node; see {@link ClusterManager#close}, which this takes up to two seconds longer
     * than. The node stays on the cluster's list. Idempotent; never throws.
     */
    @Override
    public void close() {
        membership.close();
        cluster.close();
    }

    /** Collects the settings of a node. Not thread-safe. */
    public static final class Builder {
        private @Nullable Path dataDir;
        private @Nullable Path conf;
        private @Nullable Path key;
        private Consumer<ClusterManager.Builder> settings = builder -> {};
        private boolean allowsWrites;
        private boolean showsSecrets;
        private boolean hasStatistics;

        private Builder() {}

        /** Sets the directory of the node. Required. Its copy of the configuration is {@code proxmox/corosync.conf}. */
        public Builder dataDir(Path directory) {
            dataDir = requireNonNull(directory);
            return this;
        }

        /**
         * Starts a node that was put on the cluster's list by hand. {@code corosyncConf} is copied into the data directory,
         * unless that has a newer one.
         */
        public Builder config(Path corosyncConf, Path authkey) {
            conf = requireNonNull(corosyncConf);
            key = requireNonNull(authkey);
            return this;
        }

        /** Adds settings of the node in the ring, such as its lease time. They must not name a configuration. */
        public Builder configure(Consumer<ClusterManager.Builder> more) {
            settings = settings.andThen(more);
            return this;
        }

        /** Allows changes and locks. The node then has the power of root on every node of the cluster. */
        public Builder allowWrites() {
            allowsWrites = true;
            return this;
        }

        /** Shows {@code priv}, {@code nodes/NAME/priv} and the {@code .key} files. They are in memory either way. */
        public Builder showSecrets() {
            showsSecrets = true;
            return this;
        }

        /**
         * Receives the statistics of nodes and guests, as long as {@code ha/resources.cfg} is absent or empty. Proxmox VE
         * shows the node as online meanwhile.
         */
        public Builder withStatistics() {
            hasStatistics = true;
            return this;
        }

        /** Starts the node. Blocks. The files follow; see {@link ProxmoxFiles#whenCurrent}. */
        public ProxmoxNode start() {
            if (dataDir == null || conf == null || key == null)
                throw new IllegalStateException("set dataDir and config");
            ConfigFile copy = new ConfigFile(dataDir.resolve("proxmox/corosync.conf"));
            try {
                Files.createDirectories(dataDir.resolve("proxmox"));
                copy.offer(Files.readAllBytes(conf));
            } catch (IOException failed) {
                throw new ClusterException(
                        ClusterException.Code.DATA_DIR_UNUSABLE, "cannot copy " + conf + ": " + failed, failed);
            }
            ClusterManager.Builder node =
                    ClusterManager.builder().dataDir(dataDir).followConfig(copy.path(), key);
            settings.accept(node);
            return new ProxmoxNode(
                    node.start(), copy, new Membership.Options(allowsWrites, showsSecrets, hasStatistics));
        }
    }
}
