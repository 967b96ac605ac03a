package org.quorate.cli.quickstart;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterConfig;
import org.quorate.ClusterKey;
import org.quorate.Lease;
import org.quorate.LinkConfig;
import org.quorate.LockOptions;
import org.quorate.LockOptions.Takeover;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.RingId;
import org.quorate.StoreEntry;
import org.quorate.TotemConfig;
import org.quorate.View;
import org.quorate.agent.report.StatusText;
import org.quorate.agent.socket.Failures;
import org.quorate.cli.scratch.LoopbackTransport;
import org.quorate.cli.scratch.TemporaryDirectory;

/**
 * Runs three nodes in one JVM. They deliver messages in the same order, share a value, move a lock when its node dies,
 * keep working when a link fails, and accept the node again. Each step is checked; the first failure ends the example.
 */
public final class Quickstart {
    private static final int NODES = 3;
    private static final int LINKS = 2;
    private static final int ROUNDS = 3;
    private static final String PATH = "shop/price";
    private static final String LOCK = "billing";
    /** By default, the next holder would wait until the lease has expired. */
    private static final LockOptions AT_ONCE = LockOptions.DEFAULT.takeover(Takeover.AT_ONCE);
    /** Shorter than the default: messages wait for a quarter of it when their link is cut. */
    private static final Duration TOKEN = Duration.ofSeconds(2);

    private static final Duration PING_INTERVAL = Duration.ofMillis(50);
    /** The ping timeout of a new link is ten times as long; it decreases by one ping timeout per second. */
    private static final Duration PING_TIMEOUT = Duration.ofMillis(200);

    private static final String NEXT_STEPS = """

            Next, run a node of your own:
              %1$s --data-dir data create demo --link0 127.0.0.1
              %1$s --data-dir data agent        # runs until Ctrl-C
              %1$s --data-dir data console      # in another terminal: prints a link to the web console
              %1$s --help
            To embed a node in your application, add the library org.quorate:cluster-core.
            """;

    private final ExampleClock clock = new ExampleClock();
    private final Narrator narrator;
    private final CuttableWire wire;
    private final ObservedNode one;
    private final ObservedNode two;
    private final ObservedNode three;
    private final List<ObservedNode> all;
    private final List<ObservedNode> survivors;

    private Quickstart(PrintWriter out, boolean verbose, CuttableWire wire, Path directory) {
        this.narrator = new Narrator(out, clock, verbose);
        this.wire = wire;
        ClusterConfig config = config();
        ClusterKey key = ClusterKey.generate();
        all = config.nodes().stream()
                .map(node -> new ObservedNode(node.id(), config, key, wire, directory, clock))
                .toList();
        one = all.get(0);
        two = all.get(1);
        three = all.get(2);
        survivors = List.of(one, two);
    }

    /**
     * Runs the example and prints its steps to {@code out}. Takes a few seconds, and fails after a minute.
     *
     * @param verbose whether to print the events of the nodes, too
     * @throws QuickstartFailure with the events, if a step fails
     */
    public static void run(PrintWriter out, boolean verbose) {
        try (TemporaryDirectory directory = TemporaryDirectory.create("quorate-quickstart-");
                CuttableWire wire = CuttableWire.open(NODES, LINKS)) {
            new Quickstart(out, verbose, wire, directory.path()).run();
        } catch (IOException e) {
            throw new QuickstartFailure("cannot use a temporary directory: " + Failures.message(e));
        }
    }

    private static ClusterConfig config() {
        ClusterConfig.Builder builder =
                ClusterConfig.builder("quickstart").totem(TotemConfig.DEFAULT.withToken(TOKEN, Duration.ZERO));
        for (int link = 0; link < LINKS; link++)
            builder.link(
                    LinkConfig.of(link).withPings(PING_INTERVAL, PING_TIMEOUT).withPriority(LINKS - link));
        for (int id = 1; id <= NODES; id++)
            builder.node(NodeConfig.of(id, "node-" + id, LoopbackTransport.ADDRESS, LoopbackTransport.ADDRESS));
        return builder.build();
    }

    private void run() {
        narrator.tell(all, () -> {
            formCluster();
            orderMessages();
            shareValue();
            moveLock();
            cutLink();
            restartNode();
        });
        narrator.print(String.format(Locale.ROOT, NEXT_STEPS, Narrator.COMMAND));
    }

    private void formCluster() {
        narrator.print("Starting three nodes in this process, connected by two encrypted UDP links.\n");
        // If all three started at once, two could agree before the third answers, which would cost a token timeout.
        survivors.forEach(ObservedNode::start);
        awaitTogether(survivors);
        three.start();
        awaitTogether(all);
        narrator.step("All three nodes are quorate. Status of node 1:");
        narrator.print("\n" + StatusText.status(one.statusWithVersions(), ZoneId.systemDefault()));
    }

    private void orderMessages() {
        all.forEach(ObservedNode::joinGroup);
        exchange(all);
        narrator.step("Messages. All nodes send at the same time, and all receive in the same order:");
        for (ObservedNode node : all) narrator.line("node " + node.id() + ":  " + String.join(" ", node.messages()));
    }

    private void shareValue() {
        all.forEach(ObservedNode::awaitReady);
        write(one, "42");
        narrator.step("Store. Node 1 writes " + PATH + " = 42.");
        narrator.line("Node 2 reads " + read(two, "42") + ", and node 3 reads " + read(three, "42") + ".");
    }

    private void moveLock() {
        Lease first = three.await("the lock", three.node().locks().acquire(LOCK, AT_ONCE));
        CompletableFuture<Lease> waiting = one.node().locks().acquire(LOCK, AT_ONCE);
        narrator.step("Lock. Node 3 holds '" + LOCK + "' with takeover AT_ONCE, and node 1 waits for it.");
        one.await("the newest state", one.node().store().latest());
        if (waiting.isDone()) throw new QuickstartFailure("node 1 did not wait for the lock of node 3: " + waiting);

        Duration killedAt = clock.elapsed();
        three.kill();
        first.close();
        narrator.line("Node 3 dies without a word to the others.");
        try (Lease second = one.await("the lock", waiting)) {
            if (second.fencingToken() <= first.fencingToken())
                throw new QuickstartFailure(
                        "the fencing token went from " + first.fencingToken() + " to " + second.fencingToken());
            narrator.line("Node 1 has the lock after " + narrator.since(killedAt) + ", with a greater fencing token.");
        }
        awaitTogether(survivors);
        narrator.line(one.node().quorum().message());
    }

    private void cutLink() {
        List<RingId> before = ringIds();
        Duration cutAt = clock.elapsed();
        wire.cutLink(0);
        narrator.step("Link. Link 0, which carries the data, is cut.");
        int messages = exchange(survivors);
        narrator.line("The " + messages + " messages sent next arrive over link 1 within " + narrator.since(cutAt)
                + ", in the same order.");
        for (ObservedNode node : survivors) node.await("link 0 go down", () -> node.hasLinkUpTo(0, 0));
        wire.restoreLink(0);
        for (ObservedNode node : survivors) node.await("link 0 come back", () -> node.hasLinkUpTo(0, 1));
        if (!before.equals(ringIds()))
            throw new QuickstartFailure(
                    "the membership changed while a link was cut: " + before + " became " + ringIds());
        narrator.line("Link 0 is repaired and up again. The membership did not change.");
    }

    private void restartNode() {
        write(two, "45");
        narrator.step("Restart. Node 2 writes " + PATH + " = 45 while node 3 is away.");
        three.restart();
        awaitTogether(all);
        three.awaitReady();
        narrator.line("Node 3 starts again, catches up and reads " + read(three, "45") + ".");
    }

    private static void write(ObservedNode node, String value) {
        node.await("its write committed", node.node().store().put(PATH, value));
    }

    private static String read(ObservedNode node, String expected) {
        Optional<String> value = node.await(
                        "the newest value", node.node().store().latest())
                .get(PATH)
                .map(StoreEntry::text);
        return value.filter(expected::equals)
                .orElseThrow(() -> new QuickstartFailure(
                        "node " + node.id() + " read " + value.orElse("nothing") + " instead of " + expected));
    }

    /** Lets node 1 send A1, A2 and so on while node 2 sends B1, B2. Checks the order and returns their number. */
    private static int exchange(List<ObservedNode> senders) {
        for (ObservedNode node : senders)
            node.await(senders.size() + " members in the group", () -> node.groupSize() == senders.size());
        senders.forEach(ObservedNode::forgetMessages);
        for (int round = 1; round <= ROUNDS; round++)
            for (ObservedNode node : senders) node.send(Character.toString('A' + senders.indexOf(node)) + round);
        int total = ROUNDS * senders.size();
        for (ObservedNode node : senders)
            node.await(total + " messages", () -> node.messages().size() >= total);
        List<String> order = senders.get(0).messages();
        for (ObservedNode node : senders)
            if (!node.messages().equals(order))
                throw new QuickstartFailure("node " + node.id() + " received the messages in another order: "
                        + node.messages() + " instead of " + order);
        if (new TreeSet<>(order).size() != order.size())
            throw new QuickstartFailure("a message was duplicated: " + order);
        return total;
    }

    private static void awaitTogether(List<ObservedNode> nodes) {
        List<NodeId> members = nodes.stream().map(ObservedNode::id).toList();
        for (ObservedNode node : nodes)
            node.await("a quorate membership of nodes " + members, () -> node.isQuorateWith(members));
    }

    private List<RingId> ringIds() {
        return survivors.stream()
                .map(node -> node.view().map(View::id).orElse(RingId.NONE))
                .toList();
    }
}
