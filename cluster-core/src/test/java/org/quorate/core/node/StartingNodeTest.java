package org.quorate.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ClusterConfig;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.core.lease.LeaseService;
import org.quorate.core.lease.LeaseSettings;
import org.quorate.core.runtime.EmbeddedClusterManager;
import org.quorate.core.runtime.NodeSettings;
import org.quorate.sim.MemoryNetwork;
import org.quorate.sim.MemoryTransport;

/** The join port and the configuration's services begin before the first view, and may be asked at once. */
class StartingNodeTest {
    @Test
    void aNodeHasNeitherQuorumNorMembersBeforeItsFirstView(@TempDir Path directory) {
        ClusterConfig config = ClusterConfig.builder("orchard")
                .transport("memory")
                .node(NodeConfig.of(1, "apple", "127.0.0.1"))
                .build();
        Clock clock = Clock.systemUTC();
        try (EmbeddedClusterManager node = NodeSettings.of(config, NodeId.of(1))
                .transport(new MemoryTransport(new MemoryNetwork(1)))
                .key(new byte[128])
                .build(settings -> EmbeddedClusterManager.of(settings, clock))) {
            LeaseService.attach(node, NodeId.of(1), Optional.of(directory), clock, LeaseSettings.DEFAULT);
            NodeCluster cluster = new NodeCluster(node, NodeId.of(1));
            assertThat(cluster.isQuorate()).isFalse();
            assertThat(cluster.online()).isEmpty();

            node.start().join();
            assertThat(cluster.isQuorate()).isTrue();
            assertThat(cluster.online()).containsExactly(1);
        }
    }
}
