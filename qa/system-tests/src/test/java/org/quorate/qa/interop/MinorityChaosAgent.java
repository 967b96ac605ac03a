package org.quorate.qa.interop;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterManager;

/**
 * An agent with the clients of {@link StoreChaosAgent} and {@link LockChaosAgent}, and with {@link MessageAfterChange}.
 *
 * <p>Arguments: CONF DATADIR SHARED REPLICAS. The files {@code history} and {@code state} are beside DATADIR.
 */
public final class MinorityChaosAgent {
    private MinorityChaosAgent() {}

    /** Runs until the process is ended. */
    public static void main(String[] args) throws Exception {
        TrafficAgent.haltOnUncaughtException();
        Path dataDir = Path.of(args[1]);
        Path shared = Path.of(args[2]);
        Path finish = shared.resolve("finish");
        CompletableFuture<ClusterManager> starting = new CompletableFuture<>();
        Thread serving = TrafficAgent.serve(Path.of(args[0]), dataDir, starting);
        ClusterManager node = starting.join();
        LockChaosAgent.startClients(node, shared, true);
        StoreChaosAgent agent = new StoreChaosAgent(node, dataDir.resolveSibling("history"), finish);
        MessageAfterChange messages = new MessageAfterChange(node, agent::log);
        new Thread(() -> messages.run(() -> Files.exists(finish)), "messages").start();
        agent.serve(serving, dataDir.resolveSibling("state"), Integer.parseInt(args[3]));
    }
}
