package org.quorate.core.runtime;

import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.quorate.ClusterConfig;
import org.quorate.ClusterListener;
import org.quorate.CryptoConfig;
import org.quorate.LinkDiagnosis;
import org.quorate.LinkStatus;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.Registration;
import org.quorate.RingId;
import org.quorate.View;
import org.quorate.core.protocol.effect.NodeEffect;
import org.quorate.core.protocol.effect.RingView;
import org.quorate.spi.QuorumProvider;
import org.quorate.spi.QuorumProvider.RuleDecision;
import org.quorate.spi.QuorumState;

/** Node 1 of two, whose engine follows a script and whose event loop the test turns. */
final class ScriptedNode {
    final List<String> log = new CopyOnWriteArrayList<>();
    final ManualTransport transport = new ManualTransport(log);
    final ScriptedEngine engine = new ScriptedEngine();
    final NewNode settings = NewNode.of(
                    ClusterConfig.builder("orchard")
                            .crypto(CryptoConfig.NONE)
                            .transport("manual")
                            .quorumProvider("all")
                            .node(NodeConfig.of(1, "apple", "127.0.0.1"))
                            .node(NodeConfig.of(2, "pear", "127.0.0.2"))
                            .build(),
                    NodeId.of(1))
            .transport(transport)
            .quorumProvider(QuorumProvider.of("all", in -> RuleDecision.quorate("always")));

    /** Starts the node in the quorate view 1.5 of both nodes. */
    NodeRuntime start() {
        engine.answer(view(5, true, 1, 2));
        NodeRuntime node = settings.runtime(
                (c, s, q) -> new NodeResources.EngineHandle(engine, Map::of, () -> quorum(true)), Clock.systemUTC());
        node.start();
        transport.turn();
        return node;
    }

    /** Passes these effects to the node. */
    void perform(NodeEffect... effects) {
        engine.answer(effects);
        transport.arrive(9);
        transport.turn();
    }

    static Registration onView(NodeRuntime node, Consumer<View> action) {
        return node.addListener(new ClusterListener() {
            @Override
            public void onView(View view) {
                action.accept(view);
            }
        });
    }

    static NodeEffect view(long sequence, boolean quorate, int... members) {
        List<NodeId> ids = Arrays.stream(members).mapToObj(NodeId::of).toList();
        return new NodeEffect.ViewInstalled(
                new RingView(new RingId(1, sequence), ids, List.of(), List.of(), quorum(quorate)));
    }

    static LinkStatus link(int number, LinkDiagnosis diagnosis) {
        return new LinkStatus(
                NodeId.of(2),
                number,
                "127.0.0.1:5405",
                "127.0.0.2:5405",
                1,
                new LinkStatus.State(true, true, Duration.ZERO, "answered 3 pings"),
                diagnosis,
                LinkStatus.Heartbeats.NONE,
                new LinkStatus.Mtu(1397, LinkStatus.MtuSource.DISCOVERED, "IP packets of 1500 bytes pass"),
                LinkStatus.Traffic.NONE,
                LinkStatus.Traffic.NONE);
    }

    static QuorumState quorum(boolean quorate) {
        return QuorumState.builder(quorate, "a script")
                .expectedVotes(2)
                .totalVotes(quorate ? 2 : 1)
                .quorum(2)
                .build();
    }
}
