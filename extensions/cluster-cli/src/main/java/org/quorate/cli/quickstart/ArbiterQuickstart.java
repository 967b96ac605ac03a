package org.quorate.cli.quickstart;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.quorate.Arbiter;
import org.quorate.ClusterConfig;
import org.quorate.ClusterKey;
import org.quorate.LinkConfig;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.QuorumDeviceStatus;
import org.quorate.QuorumDeviceStatus.Vote;
import org.quorate.TotemConfig;
import org.quorate.agent.report.StatusText;
import org.quorate.agent.socket.Failures;
import org.quorate.cli.scratch.LoopbackTransport;
import org.quorate.cli.scratch.TemporaryDirectory;

/**
 * Runs two nodes and an arbiter in one JVM. If one node fails, the other one continues. If they only lose contact, just
 * one of them continues. Each step is checked; the first failure ends the example.
 */
public final class ArbiterQuickstart {
    private static final List<NodeId> BOTH = List.of(NodeId.of(1), NodeId.of(2));
    private static final Duration TOKEN = Duration.ofMillis(1500);

    private static final String NEXT_STEPS = """

            Next, run an arbiter on a third machine, and point a cluster of two at it:
              %1$s qnetd --help
              %1$s qdevice setup --help
            """;

    private final Narrator narrator;
    private final CuttableWire wire;
    private final Arbiter arbiter;
    private final ExampleClock clock = new ExampleClock();
    private final ClusterKey key = ClusterKey.generate();

    private ArbiterQuickstart(PrintWriter out, boolean verbose, CuttableWire wire, Arbiter arbiter) {
        this.narrator = new Narrator(out, clock, verbose);
        this.wire = wire;
        this.arbiter = arbiter;
    }

    /**
     * Runs the example and prints its steps to {@code out}. Takes a few seconds, and fails after a minute.
     *
     * @param verbose whether to print the events of the nodes, too
     * @throws QuickstartFailure with the events, if a step fails
     */
    public static void run(PrintWriter out, boolean verbose) {
        try (TemporaryDirectory directory = TemporaryDirectory.create("quorate-arbiter-");
                CuttableWire wire = CuttableWire.open(BOTH.size(), 1);
                Arbiter arbiter = Arbiter.builder()
                        .dataDir(directory.path().resolve("arbiter"))
                        .address(LoopbackTransport.ADDRESS)
                        .port(0)
                        .setupPort(0)
                        .allowPlaintext()
                        .start()) {
            new ArbiterQuickstart(out, verbose, wire, arbiter).run(directory.path());
        } catch (IOException e) {
            throw new QuickstartFailure("cannot use a temporary directory: " + Failures.message(e));
        }
    }

    private void run(Path directory) {
        ObservedNode one = node(BOTH.get(0), directory);
        ObservedNode two = node(BOTH.get(1), directory);
        narrator.print("Starting two nodes and an arbiter in this process.\n");
        narrator.tell(List.of(one, two), () -> {
            one.start();
            two.start();
            awaitTogether(one, two);
            two.awaitReady();
            // A read follows the token, so that node 1 has heard of the vote of node 2 afterwards.
            one.await("the newest state", one.node().store().latest());
            narrator.step("Two nodes and an arbiter have one vote each.");
            narrator.print(StatusText.nodes(one.status()));
            kill(one, two);
            cut(one, two);
        });
        narrator.print(String.format(Locale.ROOT, NEXT_STEPS, Narrator.COMMAND));
    }

    /** The wire needs a fixed configuration. An application calls {@code setQuorumDevice}, which also sets up TLS. */
    private ObservedNode node(NodeId self, Path directory) {
        ClusterConfig.Builder config = ClusterConfig.builder("quickstart")
                .totem(TotemConfig.DEFAULT.withToken(TOKEN, Duration.ZERO))
                .link(LinkConfig.of(0))
                .quorumOption("device.model", "net")
                .quorumOption("device.votes", "1")
                .quorumOption("device.net.host", LoopbackTransport.ADDRESS)
                .quorumOption("device.net.port", Integer.toString(arbiter.port()))
                .quorumOption("device.net.tls", "off");
        for (NodeId node : BOTH) config.node(NodeConfig.of(node.value(), "node-" + node, LoopbackTransport.ADDRESS));
        return new ObservedNode(self, config.build(), key, wire, directory, clock);
    }

    private void kill(ObservedNode victim, ObservedNode survivor) {
        narrator.step("Node " + victim.id() + " dies without a word to the other node.");
        victim.kill();
        awaitAlone(survivor, Vote.GRANTED);
        victim.restart();
        awaitTogether(victim, survivor);
        narrator.line("Node " + victim.id() + " was restarted and is a member again.");
    }

    private void cut(ObservedNode lowest, ObservedNode other) {
        narrator.step("The link between the nodes is cut. Both reach the arbiter, which chooses the lowest id.");
        wire.cutLink(0);
        awaitAlone(lowest, Vote.GRANTED);
        awaitAlone(other, Vote.WITHHELD);
    }

    private void awaitAlone(ObservedNode node, Vote vote) {
        boolean continues = vote == Vote.GRANTED;
        node.await(
                "itself alone with the vote " + vote,
                () -> node.hasQuorum(quorum -> quorum.missing().size() == 1
                        && quorum.isQuorate() == continues
                        && quorum.device().map(QuorumDeviceStatus::vote).equals(Optional.of(vote))));
        narrator.line("Node " + node.id() + (continues ? " continues. " : " must wait. ")
                + node.status().quorum().message());
    }

    private static void awaitTogether(ObservedNode... nodes) {
        for (ObservedNode node : nodes)
            node.await(
                    "all three votes",
                    () -> node.hasQuorum(quorum -> quorum.state().totalVotes() == 3));
    }
}
