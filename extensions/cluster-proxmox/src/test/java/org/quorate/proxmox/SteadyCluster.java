package org.quorate.proxmox;

import java.time.Duration;
import org.quorate.ClusterConfig;
import org.quorate.ClusterKey;
import org.quorate.NodeConfig;
import org.quorate.TotemConfig;
import org.quorate.testing.TestCluster;

/** Two nodes for tests in which no node fails. The token timeout is so long that a busy machine cannot break the ring. */
final class SteadyCluster {
    private SteadyCluster() {}

    static TestCluster start() {
        ClusterConfig config = ClusterConfig.builder("test")
                .totem(TotemConfig.DEFAULT.withToken(Duration.ofSeconds(20), Duration.ZERO))
                .node(NodeConfig.of(1, "node-1", "127.0.0.1"))
                .node(NodeConfig.of(2, "node-2", "127.0.0.2"))
                .build();
        ClusterKey key = ClusterKey.generate();
        return TestCluster.start(2, (number, builder) -> builder.config(config, key));
    }
}
