package org.quorate.core.runtime;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterStore;
import org.quorate.NodeId;

/** The replicated store of a node, which the runtime opens and closes together with the node. Thread-safe. */
public interface NodeStore extends AutoCloseable {
    /**
     * Loads the replica and begins to take part in the group. Blocks.
     *
     * @return the highest ring sequence that the replica has seen, unsigned. The first ring of the node gets a higher
     *     one, even if the file with its last ring id was lost
     */
    long open();

    /** Returns the store for the application. */
    ClusterStore forApplication();

    /** Returns the store for the cluster itself, which may change {@link ClusterStore#CLUSTER}. */
    ClusterStore forCluster();

    /**
     * Takes the replicas of a node out of the voters. Completes when that is committed, so that the others can go on
     * without the node.
     */
    CompletableFuture<Void> retire(NodeId leaving);

    /** Returns the counters. On the event loop. */
    Map<String, Long> counters();

    /** Whether the replica on the disk had data when it was opened. */
    boolean hadData();

    /** Stops before the node leaves the ring, or after it has failed. Idempotent. */
    @Override
    void close();

    /**
     * What the store contributes to the readiness of its node.
     *
     * @param obstacle why the node is not ready, as the end of a sentence; empty if it is
     * @param isAbsent whether no connected replica knows of a store
     */
    record Condition(String obstacle, boolean isAbsent) {
        public static final Condition READY = new Condition("", false);
        public static final Condition ABSENT = new Condition(
                "the cluster has no store yet. It is created when all nodes are members; start them, or run"
                        + " 'quorate store create'.",
                true);
    }
}
