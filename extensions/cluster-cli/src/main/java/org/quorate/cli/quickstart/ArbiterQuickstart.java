package org.quorate.cli.quickstart;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.Arbiter;
import org.quorate.ClusterConfig;
import org.quorate.ClusterKey;
import org.quorate.NodeId;
import org.quorate.QuorumDeviceStatus;
import org.quorate.QuorumDeviceStatus.Vote;
import org.quorate.TotemConfig;
import org.quorate.agent.Failures;
import org.quorate.agent.report.StatusText;
import org.quorate.cli.scratch.TemporaryDirectory;

/**
 * Runs two nodes and an arbiter in one JVM. If one node fails, the other one continues. If they only lose contact, just
 * one of them continues. Each step is checked; the first failure ends the example.
 */
public final class ArbiterQuickstart {
    private static final List<NodeId> BOTH = List.of(NodeId.of(1), NodeId.of(2));
    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PrintWriter out;
    private final CuttableWire wire;
    private final Arbiter arbiter;
    private final ExampleClock clock = new ExampleClock();
    private final ClusterKey key = ClusterKey.generate();

    private ArbiterQuickstart(PrintWriter out, CuttableWire wire, Arbiter arbiter) {
        this.out = out;
        this.wire = wire;
        this.arbiter = arbiter;
    }

    /**
     * Runs the example and prints its events to {@code out}. Takes less than a minute.
     *
     * @throws QuickstartFailure if a step fails
     */
    public static void run(PrintWriter out) {
        try (TemporaryDirectory directory = TemporaryDirectory.create("quorate-arbiter-");
                CuttableWire wire = CuttableWire.open(BOTH.size(), 1);
                Arbiter arbiter = Arbiter.builder()
                        .dataDir(directory.path().resolve("arbiter"))
                        .address(LOOPBACK)
                        .port(0)
                        .setupPort(0)
                        .allowPlaintext()
                        .start()) {
            new ArbiterQuickstart(out, wire, arbiter).run(directory.path());
        } catch (IOException e) {
            throw new QuickstartFailure("cannot use a temporary directory: " + Failures.message(e));
        }
    }

    private void run(Path directory) {
        ObservedNode one = node(BOTH.get(0), directory);
        ObservedNode two = node(BOTH.get(1), directory);
        try {
            one.start();
            two.start();
            awaitTogether(one, two);
            say("Two nodes and an arbiter have one vote each.\n"
                    + StatusText.nodes(one.status()).stripTrailing());
            kill(one, two);
            cut(one, two);
            say("All steps succeeded.");
        } finally {
            one.close();
            two.close();
        }
    }

    /** The wire needs a fixed configuration. An application calls {@code setQuorumDevice}, which also sets up TLS. */
    private ObservedNode node(NodeId self, Path directory) {
        ClusterConfig.Builder config = ClusterConfig.builder("quickstart")
                .totem(TotemConfig.DEFAULT.withToken(Duration.ofMillis(1500), Duration.ZERO))
                .link(wire.link(0))
                .quorumOption("device.model", "net")
                .quorumOption("device.votes", "1")
                .quorumOption("device.net.host", LOOPBACK)
                .quorumOption("device.net.port", Integer.toString(arbiter.port()))
                .quorumOption("device.net.tls", "off");
        for (NodeId node : BOTH) config.node(wire.entry(self, node));
        return new ObservedNode(self, config.build(), key, directory.resolve("node-" + self), clock);
    }

    private void kill(ObservedNode victim, ObservedNode survivor) {
        say("Node " + victim.id() + " is killed: it stops without notifying the other node.");
        wire.cutNode(victim.id());
        victim.close();
        awaitAlone(survivor, Vote.GRANTED);
        wire.restoreNode(victim.id());
        victim.start();
        awaitTogether(victim, survivor);
        say("Node " + victim.id() + " was restarted and is a member again.");
    }

    private void cut(ObservedNode lowest, ObservedNode other) {
        say("The link between the nodes is cut. Both are alive and reach the arbiter, which chooses the lowest id.");
        wire.cutLink(0);
        awaitAlone(lowest, Vote.GRANTED);
        awaitAlone(other, Vote.WITHHELD);
    }

    private void awaitAlone(ObservedNode node, Vote vote) {
        boolean continues = vote == Vote.GRANTED;
        node.await(
                "itself alone with the vote " + vote,
                TIMEOUT,
                () -> node.hasQuorum(quorum -> quorum.missing().size() == 1
                        && quorum.isQuorate() == continues
                        && quorum.device().map(QuorumDeviceStatus::vote).equals(Optional.of(vote))));
        say("Node " + node.id() + (continues ? " continues. " : " must wait. ")
                + node.status().quorum().message());
    }

    private static void awaitTogether(ObservedNode... nodes) {
        for (ObservedNode node : nodes)
            node.await(
                    "all three votes",
                    TIMEOUT,
                    () -> node.hasQuorum(quorum -> quorum.state().totalVotes() == 3));
    }

    private void say(String text) {
        out.print("\n[" + clock.now() + "] " + text + "\n");
        out.flush();
    }
}
