package org.quorate.agent;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.quorate.ClusterManager;

/** Starts the node of an {@link Agent} if another object owns it, such as a member of Proxmox VE. Users implement it. */
public interface NodeStarter {
    /**
     * Begins to start the node, and does not block. The agent may cancel the future.
     *
     * @param settings the agent's own settings, to be applied to the node's builder
     */
    CompletableFuture<ClusterManager> start(Consumer<ClusterManager.Builder> settings);

    /** Stops the node that has started. Blocks. */
    void stop();
}
