package org.quorate.qa.measure.node;

import java.nio.file.Path;
import java.util.Optional;
import org.quorate.ClusterManager;
import org.quorate.Group;
import org.quorate.NodeId;
import org.quorate.StoreReplica;
import org.quorate.StoreStatus;

/** An embedded node. It uses only the public API, so that it also runs with the jars of an earlier release. */
final class QuorateLoad extends LoadNode {
    private static final byte[] MESSAGE = new byte[64];

    private final int hosts;
    private final ClusterManager node;
    private final Group group;

    QuorateLoad(Path directory, int hosts) {
        this.hosts = hosts;
        node = ClusterManager.builder()
                .config(directory.resolve("corosync.conf"))
                .dataDir(directory.resolve("data"))
                .start();
        group = node.joinGroup("load", message -> {});
    }

    @Override
    Role role() {
        StoreStatus status = node.store().status().join();
        long voters = status.replicas().stream()
                .filter(each -> each.isVoter() && each.state() == StoreReplica.State.CURRENT)
                .count();
        if (!status.isWritable() || voters < hosts || group.members().size() < hosts) return Role.STARTING;
        return sequencer(status)
                .map(id -> id.equals(node.self().id()) ? Role.LEADER : Role.FOLLOWER)
                .orElse(Role.STARTING);
    }

    private static Optional<NodeId> sequencer(StoreStatus status) {
        try {
            return status.sequencer();
        } catch (NoSuchMethodError earlierRelease) {
            return Optional.of(NodeId.of(1)); // all nodes are alike
        }
    }

    @Override
    Call call(Operation operation, String client) {
        return switch (operation) {
            case WRITE -> () -> node.store().put(client, value).join();
            case READ ->
                () -> {
                    if (node.store().latest().join().get(client).isEmpty())
                        throw new IllegalStateException(client + " is missing");
                };
            case LOCK -> () -> node.locks().acquire(client).join().release().join();
            case SEND -> () -> group.send(MESSAGE).join();
        };
    }
}
