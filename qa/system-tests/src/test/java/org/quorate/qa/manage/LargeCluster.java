package org.quorate.qa.manage;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import org.quorate.ClusterException;
import org.quorate.ClusterKey;
import org.quorate.ClusterManager;
import org.quorate.StoreReplica;
import org.quorate.StoreStatus;
import org.quorate.interop.Await;
import org.quorate.testkit.FreePort;

/**
 * Nodes with data directories on the loopback, one link, MTU 1500, aes256 and sha256, default timers. The last node runs in this
 * JVM, and the others in equal shares in JVMs of their own, which are counted from 0.
 */
public final class LargeCluster implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path folder;
    private final int port = FreePort.udp();
    private final int nodesPerJvm;
    private final int nodes;
    private final List<NodeJvm> jvms = new ArrayList<>();
    private final ClusterManager own;

    /** Starts {@code jvmCount * nodesPerJvm + 1} nodes at once, and does not wait until they are ready. */
    public LargeCluster(Path folder, int jvmCount, int nodesPerJvm) {
        this.folder = folder;
        this.nodesPerJvm = nodesPerJvm;
        nodes = jvmCount * nodesPerJvm + 1;
        ClusterKey.generate().write(folder.resolve("authkey"));
        try {
            for (int jvm = 0; jvm < jvmCount; jvm++) jvms.add(start(jvm));
            own = NodeJvm.builder(folder, port, nodes, nodes).start();
        } catch (RuntimeException failed) {
            jvms.forEach(NodeJvm::kill);
            throw failed;
        }
    }

    private NodeJvm start(int jvm) {
        return new NodeJvm(folder, port, nodes, jvm * nodesPerJvm + 1, (jvm + 1) * nodesPerJvm);
    }

    /** Returns the node in this JVM. */
    public ClusterManager node() {
        return own;
    }

    /** Waits until all nodes are in one view and ready, and each has a replica that votes and has everything. */
    public void awaitReady() {
        Await.until(
                LIMIT,
                nodes + " nodes are ready",
                () -> own.view() + " " + status(),
                () -> NodeJvm.isReady(own, nodes)
                        && currentVoters() == nodes
                        && jvms.stream().allMatch(NodeJvm::isReady));
    }

    private long currentVoters() {
        return status().replicas().stream()
                .filter(each -> each.isVoter() && each.state() == StoreReplica.State.CURRENT)
                .count();
    }

    private StoreStatus status() {
        return own.store().status().join();
    }

    /** Returns the JVM that has the sequencer; empty if it is this one. */
    public OptionalInt sequencerJvm() {
        int sequencer = status().sequencer().orElseThrow().value();
        return sequencer == nodes ? OptionalInt.empty() : OptionalInt.of((sequencer - 1) / nodesPerJvm);
    }

    /** Kills a JVM with SIGKILL. */
    public void kill(int jvm) {
        jvms.get(jvm).kill();
    }

    /** Returns the number of nodes that are left when one JVM is killed. */
    public int survivors() {
        return nodes - nodesPerJvm;
    }

    /** Starts a JVM that was killed, with the directories that its nodes had. */
    public void restart(int jvm) {
        jvms.set(jvm, start(jvm));
    }

    /** Writes at the node in this JVM, again and again until it succeeds. */
    public void write(String path, byte[] value) {
        Await.until(LIMIT, "a write", () -> status().toString(), () -> {
            try {
                own.store().put(path, value).join();
                return true;
            } catch (CompletionException failed) {
                if (failed.getCause() instanceof ClusterException) return false;
                throw failed;
            }
        });
    }

    /** Returns the process ids of all JVMs, this one included. */
    public List<Long> pids() {
        List<Long> pids = new ArrayList<>(List.of(ProcessHandle.current().pid()));
        for (NodeJvm each : jvms) pids.add(each.pid());
        return pids;
    }

    @Override
    public void close() {
        try {
            own.close();
        } finally {
            jvms.forEach(NodeJvm::kill);
        }
    }
}
