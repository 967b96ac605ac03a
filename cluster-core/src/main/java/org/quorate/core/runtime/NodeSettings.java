package org.quorate.core.runtime;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterConfig;
import org.quorate.ClusterListener;
import org.quorate.Heuristics;
import org.quorate.NodeId;
import org.quorate.core.runtime.loop.ConfigurationSource;
import org.quorate.internal.StateStore;
import org.quorate.spi.LinkTransport;
import org.quorate.spi.QuorumProvider;

/** The settings of a node with its configuration. Not thread-safe. */
public final class NodeSettings {
    private final ClusterConfig config;
    private final NodeId self;
    private byte[] key = new byte[0];
    private @Nullable Path dataDir;
    private @Nullable StateStore stateStore;
    private @Nullable LinkTransport transport;
    private @Nullable QuorumProvider quorumProvider;
    private @Nullable Heuristics heuristics;
    private @Nullable Executor callbackExecutor;
    private @Nullable ConfigurationSource source;
    private final List<ClusterListener> listeners = new ArrayList<>();
    private Map<String, String> attributes = Map.of();

    private NodeSettings(ClusterConfig config, NodeId self) {
        this.config = config;
        this.self = self;
    }

    /** Creates settings for node {@code self} of {@code config}. */
    public static NodeSettings of(ClusterConfig config, NodeId self) {
        return new NodeSettings(config, self);
    }

    /**
     * Sets the cluster's secret key, 128 to 4096 bytes; required if crypto is on. Copies the key. {@link #build} wipes
     * the copy, so set the key again for another node.
     */
    public NodeSettings key(byte[] secret) {
        Arrays.fill(key, (byte) 0);
        this.key = secret.clone();
        return this;
    }

    /** Sets the directory for the node's durable state, which is created if it is missing. Each node needs its own. */
    public NodeSettings dataDir(Path directory) {
        this.dataDir = directory;
        return this;
    }

    /** Sets a store for the node's durable state, instead of {@link #dataDir}. The node does not close it. */
    public NodeSettings stateStore(StateStore store) {
        this.stateStore = store;
        return this;
    }

    /** Sets the transport, instead of the one that the configuration names. */
    public NodeSettings transport(LinkTransport instance) {
        this.transport = instance;
        return this;
    }

    /** Sets the quorum provider, instead of the one that the configuration names. */
    public NodeSettings quorumProvider(QuorumProvider instance) {
        this.quorumProvider = instance;
        return this;
    }

    /** Sets the application's check for the quorum device. */
    public NodeSettings heuristics(Heuristics check) {
        this.heuristics = check;
        return this;
    }

    /** Sets the executor for callbacks; see {@link org.quorate.ClusterManager.Builder#callbackExecutor}. */
    public NodeSettings callbackExecutor(Executor executor) {
        this.callbackExecutor = executor;
        return this;
    }

    /**
     * Sets where the node reads its configuration when the cluster reloads. Without a source, reloads fail on this
     * node.
     */
    public NodeSettings source(ConfigurationSource where) {
        this.source = where;
        return this;
    }

    /** Adds a listener for all events from the start. */
    public NodeSettings listener(ClusterListener listener) {
        listeners.add(listener);
        return this;
    }

    /**
     * Creates a node with these settings, then wipes the key.
     *
     * @param constructor such as {@code EmbeddedClusterManager::of}
     */
    public <T> T build(Function<NodeSettings, T> constructor) {
        try {
            return constructor.apply(this);
        } finally {
            Arrays.fill(key, (byte) 0);
            key = new byte[0];
        }
    }

    /** Sets the attributes that the node publishes. */
    public NodeSettings attributes(Map<String, String> values) {
        this.attributes = Map.copyOf(values);
        return this;
    }

    /** Returns the configuration. */
    public ClusterConfig config() {
        return config;
    }

    /** Returns the node id. */
    public NodeId self() {
        return self;
    }

    /** Returns a copy of the key; empty if none is set, and after {@link #build}. */
    public byte[] key() {
        return key.clone();
    }

    /** Returns the data directory. */
    public Optional<Path> dataDir() {
        return Optional.ofNullable(dataDir);
    }

    /** Returns the store. */
    public Optional<StateStore> stateStore() {
        return Optional.ofNullable(stateStore);
    }

    /** Returns the transport. */
    public Optional<LinkTransport> transport() {
        return Optional.ofNullable(transport);
    }

    /** Returns the quorum provider. */
    public Optional<QuorumProvider> quorumProvider() {
        return Optional.ofNullable(quorumProvider);
    }

    /** Returns the check for the quorum device. */
    public Optional<Heuristics> heuristics() {
        return Optional.ofNullable(heuristics);
    }

    /** Returns the executor. */
    public Optional<Executor> callbackExecutor() {
        return Optional.ofNullable(callbackExecutor);
    }

    /** Returns the source. */
    public Optional<ConfigurationSource> source() {
        return Optional.ofNullable(source);
    }

    /** Returns the attributes. */
    public Map<String, String> attributes() {
        return attributes;
    }

    /** Returns the listeners. */
    public List<ClusterListener> listeners() {
        return List.copyOf(listeners);
    }
}
