package org.quorate.qa.measure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterConfig;
import org.quorate.ClusterKey;
import org.quorate.ClusterManager;
import org.quorate.Lease;
import org.quorate.LinkConfig;
import org.quorate.NodeConfig;
import org.quorate.StoreReplica;
import org.quorate.StoreStatus;
import org.quorate.interop.Await;
import org.quorate.testkit.FreePort;

/** Nodes of Quorate in this JVM, one link, aes256 and sha256, default timers. */
final class QuorateStore implements LockSide, AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path directory;
    private final ClusterConfig config;
    private final ClusterKey key = ClusterKey.generate();
    private final List<ClusterManager> nodes = new ArrayList<>();

    QuorateStore(Path directory) {
        this.directory = directory;
        ClusterConfig.Builder builder =
                ClusterConfig.builder("store").link(LinkConfig.of(0).withPort(FreePort.udp()));
        for (int node = 0; node < NODES; node++)
            builder.node(NodeConfig.of(node + 1, "n" + node, "127.0.4." + (node + 1)));
        config = builder.build();
        startAll();
    }

    private void startAll() {
        List<CompletableFuture<ClusterManager>> starting = new ArrayList<>();
        for (int node = 0; node < NODES; node++) starting.add(builder(node).startAsync());
        starting.forEach(node -> nodes.add(node.join()));
        awaitReplicas(NODES);
    }

    /** Returns the directory of a node, counted from 0. */
    Path directory(int node) {
        return directory.resolve("quorate-" + node);
    }

    private ClusterManager.Builder builder(int node) {
        return ClusterManager.builder().config(config, key).nodeId(node + 1).dataDir(directory(node));
    }

    ClusterManager node(int node) {
        return nodes.get(node);
    }

    /** Returns the sum of a counter over all nodes. */
    long counter(String name) {
        return nodes.stream()
                .mapToLong(node -> node.status().join().counters().get(name))
                .sum();
    }

    /** Starts a node that was closed. */
    void start(int node) {
        nodes.set(node, builder(node).start());
    }

    /** Waits until so many replicas vote and have everything. */
    void awaitReplicas(int count) {
        Await.until(
                LIMIT, "the store has " + count + " replicas", () -> status().toString(), () -> replicas() == count);
    }

    private long replicas() {
        StoreStatus status = status();
        return status.isWritable()
                ? status.replicas().stream()
                        .filter(each -> each.isVoter() && each.state() == StoreReplica.State.CURRENT)
                        .count()
                : 0;
    }

    private StoreStatus status() {
        return nodes.get(0).store().status().join();
    }

    @Override
    public int bestNode() {
        return status().sequencer().orElseThrow().value() - 1;
    }

    void put(int node, String path, byte[] value) {
        nodes.get(node).store().put(path, value).join();
    }

    @Override
    public Callable<AutoCloseable> lockClient(int node, String name) {
        return () -> {
            Lease lease = nodes.get(node).locks().acquire(name).join();
            return () -> lease.release().join();
        };
    }

    @Override
    public void close() {
        nodes.forEach(ClusterManager::close);
    }
}
