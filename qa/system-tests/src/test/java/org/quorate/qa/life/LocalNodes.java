package org.quorate.qa.life;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.quorate.ClusterConfig;
import org.quorate.ClusterKey;
import org.quorate.ClusterManager;
import org.quorate.CryptoConfig;
import org.quorate.LinkConfig;
import org.quorate.NodeConfig;
import org.quorate.TotemConfig;
import org.quorate.testkit.FreePort;

/** Nodes of this JVM on loopback addresses. */
final class LocalNodes {
    static final Duration LONG = Duration.ofSeconds(90);
    private static final ClusterKey KEY = ClusterKey.of(new byte[256]);

    private LocalNodes() {}

    static ClusterConfig config(int nodes) {
        ClusterConfig.Builder builder = ClusterConfig.builder("life")
                .link(LinkConfig.of(0).withPort(FreePort.udp()))
                .totem(TotemConfig.DEFAULT.withToken(Duration.ofSeconds(1), Duration.ZERO))
                .crypto(CryptoConfig.DEFAULT);
        for (int id = 1; id <= nodes; id++) builder.node(NodeConfig.of(id, "n" + id, "127.0.0." + id));
        return builder.build();
    }

    static ClusterManager.Builder node(ClusterConfig config, int id) {
        return ClusterManager.builder().config(config, KEY).nodeId(id);
    }

    static ClusterManager start(ClusterConfig config, int id) {
        return node(config, id).start();
    }

    static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(LONG.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    /** Returns the names of the threads of running nodes. */
    static List<String> threads() {
        Set<String> kinds = Set.of("cluster", "knet", "netty", "globalEventExecutor", "threadDeathWatcher");
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .map(Thread::getName)
                .filter(name -> kinds.stream().anyMatch(name::startsWith))
                .sorted()
                .collect(Collectors.toList());
    }
}
