package org.quorate.testing;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.quorate.ClusterConfig;
import org.quorate.ClusterKey;
import org.quorate.ClusterManager;
import org.quorate.Member;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.StoreReplica;
import org.quorate.TotemConfig;
import org.quorate.sim.MemoryNetwork;
import org.quorate.sim.MemoryTransport;

/**
 * A cluster of real nodes in this JVM, connected by memory instead of sockets, for tests of applications. The nodes are
 * called {@code node-1}, {@code node-2} and so on. Each method returns when all running nodes agree on the new
 * membership, and throws an {@link AssertionError} if they do not within 30 seconds. Not thread-safe.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.start(3)) {
 *     cluster.partition(3);                                     // node 3 alone
 *     assertFalse(cluster.node(3).isQuorate());
 *     cluster.heal();
 *     cluster.kill(1);                                          // like a crash
 *     assertTrue(cluster.node(2).isQuorate());
 *     cluster.restart(1);
 * }
 * }</pre>
 */
public final class TestCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);
    /** Short, so that failures are noticed soon, but long enough for a busy machine. */
    private static final Duration TOKEN = Duration.ofMillis(500);

    private final MemoryNetwork network = new MemoryNetwork(1);
    private final ClusterConfig config;
    private final ClusterKey key = ClusterKey.generate();
    private final BiConsumer<Integer, ClusterManager.Builder> settings;
    private final Map<Integer, ClusterManager> running = new TreeMap<>();
    /** Nodes on other sides do not reach each other. A killed node is on a side of its own. */
    private final Map<NodeId, Integer> sides = new HashMap<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    private TestCluster(int nodes, BiConsumer<Integer, ClusterManager.Builder> settings) {
        ClusterConfig.Builder builder =
                ClusterConfig.builder("test").totem(TotemConfig.DEFAULT.withToken(TOKEN, Duration.ZERO));
        for (int i = 1; i <= nodes; i++) builder.node(NodeConfig.of(i, "node-" + i, "127.0.0." + i));
        this.config = builder.build();
        this.settings = settings;
    }

    /** Starts {@code nodes} nodes, 1 to 254. */
    public static TestCluster start(int nodes) {
        return start(nodes, (number, builder) -> {});
    }

    /** Starts nodes like {@link #start(int)}. {@code settings} changes the builder of each node, also at a restart. */
    public static TestCluster start(int nodes, BiConsumer<Integer, ClusterManager.Builder> settings) {
        TestCluster cluster = new TestCluster(nodes, settings);
        boolean done = false;
        try {
            for (int i = 1; i <= nodes; i++) cluster.startNode(i);
            cluster.awaitViews();
            cluster.awaitVotes();
            done = true;
            return cluster;
        } finally {
            if (!done) cluster.close();
        }
    }

    private void startNode(int number) {
        ClusterManager.Builder builder =
                ClusterManager.builder().config(config, key).nodeId(number).transport(new MemoryTransport(network));
        settings.accept(number, builder);
        ClusterManager node = builder.start();
        running.put(number, node);
        node.onView(view -> {
            lock.lock();
            try {
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        });
    }

    /**
     * Returns a node by its number, which is also its node id.
     *
     * @throws IllegalArgumentException if it does not run
     */
    public ClusterManager node(int number) {
        ClusterManager node = running.get(number);
        if (node == null)
            throw new IllegalArgumentException("node " + number + " does not run; running: " + running.keySet());
        return node;
    }

    /** Returns the running nodes in ascending order. */
    public List<ClusterManager> nodes() {
        return List.copyOf(running.values());
    }

    /** Separates these nodes from all others. They still reach each other. */
    public void partition(int... numbers) {
        int side = sides.values().stream().reduce(0, Math::max) + 1;
        for (int number : numbers) sides.put(node(number).self().id(), side);
        network.separate(sides);
        awaitViews();
    }

    /** Connects all running nodes again. */
    public void heal() {
        running.values().forEach(node -> sides.remove(node.self().id()));
        network.separate(sides);
        awaitViews();
    }

    /** Ends a node as a crash of its process would: the others notice its absence by themselves. */
    public void kill(int number) {
        ClusterManager node = node(number);
        sides.put(node.self().id(), -number);
        network.separate(sides);
        running.remove(number);
        node.close();
        awaitViews();
    }

    /**
     * Starts a node again that was killed or closed. It is connected to the nodes that are not separated, even if it
     * was separated itself; other nodes stay separated. Without a data directory, it has lost its replica of the
     * {@link org.quorate.ClusterStore}, and receives another one from the others. If a majority of the nodes is killed
     * at the same time, the store remains read-only.
     */
    public void restart(int number) {
        ClusterManager former = running.remove(number);
        if (former != null) former.close();
        sides.remove(NodeId.of(number));
        network.separate(sides);
        startNode(number);
        awaitViews();
        awaitVotes();
    }

    /**
     * Waits until the store's replicas of all nodes vote, unless it is read-only because a majority of them is lost.
     */
    private void awaitVotes() {
        for (ClusterManager node : running.values())
            if (isStoreWritable(node))
                await(() -> hasVote(node), () -> "the store's replica of " + node + " has no vote");
    }

    private static boolean isStoreWritable(ClusterManager node) {
        if (!node.isQuorate()) return false;
        return node.store()
                .withTimeout(STORE_TIMEOUT)
                .latest()
                .handle((latest, late) -> late == null)
                .join();
    }

    private static boolean hasVote(ClusterManager node) {
        return node.store().status().join().replicas().stream()
                .filter(replica -> replica.node().equals(node.self().id()))
                .allMatch(StoreReplica::isVoter);
    }

    /** Waits until each running node is in a view with all running nodes of its side. */
    private void awaitViews() {
        await(
                () -> running.values().stream().allMatch(this::isSettled),
                () -> "the nodes do not agree on their membership: "
                        + running.values().stream().map(ClusterManager::view).toList());
    }

    private void await(BooleanSupplier goal, Supplier<String> problem) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        boolean interrupted = false;
        lock.lock();
        try {
            while (!goal.getAsBoolean()) {
                if (System.nanoTime() > end)
                    throw new AssertionError("after " + TIMEOUT.toSeconds() + " s, " + problem.get());
                try {
                    boolean unused = changed.await(10, TimeUnit.MILLISECONDS);
                } catch (InterruptedException later) {
                    interrupted = true;
                }
            }
        } finally {
            lock.unlock();
            if (interrupted) Thread.currentThread().interrupt();
        }
    }

    private boolean isSettled(ClusterManager node) {
        Integer side = sides.get(node.self().id());
        Set<NodeId> expected = running.keySet().stream()
                .map(NodeId::of)
                .filter(other -> Objects.equals(side, sides.get(other)))
                .collect(Collectors.toSet());
        return node.view().members().stream()
                .map(Member::id)
                .collect(Collectors.toSet())
                .equals(expected);
    }

    /** Closes all nodes. */
    @Override
    public void close() {
        running.values().parallelStream().forEach(ClusterManager::close);
        running.clear();
    }
}
