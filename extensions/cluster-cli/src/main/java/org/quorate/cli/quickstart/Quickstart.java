package org.quorate.cli.quickstart;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.quorate.ClusterConfig;
import org.quorate.ClusterKey;
import org.quorate.NodeId;
import org.quorate.RingId;
import org.quorate.TotemConfig;
import org.quorate.View;
import org.quorate.agent.Failures;
import org.quorate.agent.report.StatusText;
import org.quorate.cli.scratch.TemporaryDirectory;

/**
 * Runs three nodes in one JVM. They form a cluster, deliver messages in the same order, keep working after a link fails
 * and after a node fails, and accept that node again. Each step is checked; the first failure ends the example.
 */
public final class Quickstart {
    private static final List<NodeId> ALL = List.of(NodeId.of(1), NodeId.of(2), NodeId.of(3));
    private static final NodeId VICTIM = NodeId.of(3);
    private static final List<NodeId> SURVIVORS = List.of(NodeId.of(1), NodeId.of(2));
    private static final int LINKS = 2;
    private static final int ROUNDS = 4;
    private static final int BURST_ROUNDS = 50;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    /** Half of Corosync's default, so that the failed node is detected sooner. */
    private static final Duration TOKEN = Duration.ofMillis(1500);
    /** A failed link must be detected well before the token timeout. */
    private static final Duration PING_INTERVAL = Duration.ofMillis(50);

    private static final Duration PING_TIMEOUT = Duration.ofMillis(250);
    /** The ping timeout of a new link is ten times as long; it decreases by one ping timeout per second. */
    private static final Duration LINKS_SETTLE = Duration.ofSeconds(9);

    private final PrintWriter out;
    private final ExampleClock clock = new ExampleClock();
    private final List<ObservedNode> nodes = new ArrayList<>();

    private Quickstart(PrintWriter out) {
        this.out = out;
    }

    /**
     * Runs the example and prints its events to {@code out}. Takes less than a minute.
     *
     * @throws QuickstartFailure if a step fails
     */
    public static void run(PrintWriter out) {
        try (TemporaryDirectory directory = TemporaryDirectory.create("quorate-quickstart-");
                CuttableWire wire = CuttableWire.open(ALL.size(), LINKS)) {
            new Quickstart(out).run(wire, directory.path());
        } catch (IOException e) {
            throw new QuickstartFailure("cannot use a temporary directory: " + Failures.message(e));
        }
    }

    private void run(CuttableWire wire, Path directory) {
        ClusterKey key = ClusterKey.generate();
        for (NodeId id : ALL)
            nodes.add(new ObservedNode(id, config(wire, id), key, directory.resolve("node-" + id), clock));
        try {
            formCluster();
            exchangeMessages();
            cutLink(wire);
            killNode(wire);
            restartNode(wire);
            leave();
            out.print("\nAll steps succeeded in " + ExampleClock.seconds(clock.elapsed()) + ".\n");
        } finally {
            nodes.forEach(ObservedNode::close);
            out.flush();
        }
    }

    private ClusterConfig config(CuttableWire wire, NodeId self) {
        ClusterConfig.Builder builder =
                ClusterConfig.builder("quickstart").totem(TotemConfig.DEFAULT.withToken(TOKEN, Duration.ZERO));
        for (int link = 0; link < LINKS; link++)
            builder.link(wire.link(link).withPings(PING_INTERVAL, PING_TIMEOUT).withPriority(LINKS - link));
        for (NodeId node : ALL) builder.node(wire.entry(self, node));
        return builder.build();
    }

    private void formCluster() {
        say("Starting three nodes in this JVM, connected by two links, encrypted with AES-256 and SHA-256.");
        // If all three started at once, two could agree before the third answers, which would cost a token timeout.
        survivors().forEach(ObservedNode::start);
        awaitTogether(survivors(), SURVIVORS);
        nodes.get(ALL.indexOf(VICTIM)).start();
        awaitTogether(nodes, ALL);
        say("All three nodes are quorate " + ExampleClock.seconds(clock.elapsed())
                + " after the start. Status of node 1:");
        out.print("\n" + StatusText.status(nodes.get(0).status(), ZoneId.systemDefault()));
        out.print("\nThe addresses have the form 127.LINK.VIEWER.NODE, because the example can cut the connections.\n");
        out.flush();
    }

    private void exchangeMessages() {
        Duration settled = clock.elapsed().plus(LINKS_SETTLE);
        nodes.forEach(ObservedNode::joinGroup);
        for (ObservedNode node : nodes)
            node.await("three members in the group", TIMEOUT, () -> node.groupSize() == ALL.size());
        List<String> order = exchange("message", ROUNDS, nodes);
        say("Each node sent " + ROUNDS + " messages at the same time. All received them in the same order:");
        order.forEach(message -> out.print("  " + message + "\n"));
        out.flush();
        int messages = 0;
        while (clock.elapsed().compareTo(settled) < 0)
            messages += exchange("burst", BURST_ROUNDS, nodes).size();
        say("They sent " + messages + " more messages. All nodes received these in the same order, too.");
    }

    private void cutLink(CuttableWire wire) {
        List<Optional<View>> before = nodes.stream().map(ObservedNode::view).toList();
        Duration cutAt = clock.elapsed();
        wire.cutLink(0);
        say("Link 0, which carries the data, is cut.");
        exchange("sent while link 0 is cut", ROUNDS, nodes);
        for (ObservedNode node : nodes)
            node.await("link 0 go down", TIMEOUT, () -> node.hasLinkUpTo(0, 0) && node.hasLinkUpTo(1, 2));
        say("All nodes switched to link 1 within "
                + ExampleClock.seconds(clock.elapsed().minus(cutAt)) + ". No message was lost.");
        exchange("sent over link 1", ROUNDS, nodes);
        wire.restoreLink(0);
        for (ObservedNode node : nodes) node.await("link 0 come back", TIMEOUT, () -> node.hasLinkUpTo(0, 2));
        List<Optional<View>> after = nodes.stream().map(ObservedNode::view).toList();
        if (!ringIds(before).equals(ringIds(after)))
            throw new QuickstartFailure("the membership changed because of a cut link: " + ringIds(before) + " became "
                    + ringIds(after) + "; events of node 1:\n" + nodes.get(0).events());
        say("Link 0 is connected and up again. The membership never changed: ring "
                + ringIds(after).iterator().next() + ".");
    }

    private void killNode(CuttableWire wire) {
        ObservedNode victim = nodes.get(ALL.indexOf(VICTIM));
        Duration killedAt = clock.elapsed();
        victim.note("killed");
        wire.cutNode(VICTIM);
        say("Node " + VICTIM + " falls silent, as if its machine had lost power.");
        Thread closing = new Thread(victim::close, "quickstart-kill");
        closing.start();
        List<ObservedNode> survivors = survivors();
        awaitTogether(survivors, SURVIVORS);
        say("The other two nodes formed a new membership after "
                + ExampleClock.seconds(clock.elapsed().minus(killedAt))
                + ". They have 2 of 3 votes, so they are still quorate. Members as node 1 sees them:");
        out.print("\n" + StatusText.members(nodes.get(0).status(), ZoneId.systemDefault()));
        out.flush();
        for (ObservedNode node : survivors)
            node.await("two members in the group", TIMEOUT, () -> node.groupSize() == SURVIVORS.size());
        exchange("sent by the survivors", ROUNDS, survivors);
        try {
            closing.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void restartNode(CuttableWire wire) {
        Duration restartedAt = clock.elapsed();
        wire.restoreNode(VICTIM);
        nodes.get(ALL.indexOf(VICTIM)).start();
        awaitTogether(nodes, ALL);
        say("Node " + VICTIM + " was restarted and is a member again after "
                + ExampleClock.seconds(clock.elapsed().minus(restartedAt)) + ". Members as node " + VICTIM
                + " sees them:");
        out.print(StatusText.nodes(nodes.get(ALL.indexOf(VICTIM)).status()));
        out.flush();
        nodes.get(ALL.indexOf(VICTIM)).joinGroup();
        for (ObservedNode node : nodes)
            node.await("three members in the group", TIMEOUT, () -> node.groupSize() == ALL.size());
        exchange("sent after the restart", ROUNDS, nodes);
    }

    private void leave() {
        nodes.get(ALL.indexOf(VICTIM)).close();
        awaitTogether(survivors(), SURVIVORS);
        say("Node " + VICTIM + " left gracefully; the others were notified immediately.");
        nodes.forEach(ObservedNode::close);
        for (ObservedNode node : nodes) out.print("\nEvents of node " + node.id() + ":\n" + node.events());
    }

    /**
     * Lets each sender send {@code rounds} messages at the same time; returns the order in which all senders received
     * them.
     */
    private List<String> exchange(String text, int rounds, List<ObservedNode> senders) {
        senders.forEach(ObservedNode::forgetMessages);
        for (int round = 1; round <= rounds; round++) for (ObservedNode node : senders) node.send(text + " " + round);
        int total = rounds * senders.size();
        for (ObservedNode node : senders)
            node.await(
                    total + " messages '" + text + "'",
                    TIMEOUT,
                    () -> node.messages().size() >= total);
        List<String> order = senders.get(0).messages();
        for (ObservedNode node : senders)
            if (!node.messages().equals(order))
                throw new QuickstartFailure("node " + node.id() + " received the messages in another order: "
                        + node.messages() + " instead of " + order);
        if (new TreeSet<>(order).size() != total)
            throw new QuickstartFailure("a message was lost or duplicated: " + order);
        return order;
    }

    private void awaitTogether(List<ObservedNode> observers, List<NodeId> members) {
        for (ObservedNode node : observers)
            node.await("a quorate membership of nodes " + members, TIMEOUT, () -> node.isQuorateWith(members));
    }

    private List<ObservedNode> survivors() {
        return nodes.stream().filter(n -> SURVIVORS.contains(n.id())).toList();
    }

    private static List<RingId> ringIds(List<Optional<View>> views) {
        return views.stream()
                .map(v -> v.map(View::id).orElse(RingId.NONE))
                .distinct()
                .toList();
    }

    private void say(String text) {
        out.print("\n[" + clock.now() + "] " + text + "\n");
        out.flush();
    }
}
