package org.quorate.examples.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ClusterManager;
import org.quorate.examples.json.JsonObject;
import org.quorate.testing.TestCluster;

/** The history, the streams and the sentences that pages receive. */
class LiveDataTest {
    @Test
    void aStepKeepsItsWorstValueAndGapsStayUnknown() {
        History history = new History(5);
        history.add(Instant.ofEpochSecond(100), Map.of("a", 2, "removed", 1));
        history.add(Instant.ofEpochSecond(104), Map.of("a", 0));
        history.add(Instant.ofEpochSecond(110), Map.of("a", 1));
        assertThat(history.json(4).toString()).contains("00:01:35", "{\"a\":[-1,2,-1,1]}");
        history.add(Instant.ofEpochSecond(100_000), Map.of("a", 0));
        assertThat(history.json(2).toString()).contains("[-1,0]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderThatAcceptsNothingIsDisconnected(boolean byClosing) throws Exception {
        EventStreams streams = new EventStreams();
        streams.publish("status", new JsonObject().put("text", "x".repeat(2 << 20)));
        Pipe pipe = Pipe.open();
        try (var source = pipe.source();
                var sink = pipe.sink()) {
            FutureTask<Void> writer = new FutureTask<>(() -> {
                try (var stream = streams.subscribe(false, () -> true)) {
                    stream.copyTo(Channels.newOutputStream(sink));
                }
                return null;
            });
            new Thread(writer).start();
            source.read(ByteBuffer.allocate(1));
            if (byClosing) streams.close();
            else for (int i = 0; i <= EventStreams.MAX_STALLED_TICKS; i++) streams.tick();
            assertThatThrownBy(() -> writer.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(IOException.class);
            assertThat(streams.hasReaders()).isFalse();
        }
    }

    @Test
    void aMinorityLearnsThatTheOthersMayBeTheCluster() {
        try (TestCluster cluster = TestCluster.start(3)) {
            awaitOverview(cluster.node(1), "3 of 3 votes are present, 2 are needed.", "One more node may fail.");
            cluster.partition(1);
            awaitOverview(cluster.node(2), "If one more node fails, the cluster stops.", "node-1 has been missing");
            awaitOverview(
                    cluster.node(1),
                    "no-quorum",
                    "run: node-2, node-3",
                    "this side is cut off",
                    "lower the expected votes to 1");
        }
    }

    private static void awaitOverview(ClusterManager node, String... parts) {
        await().atMost(AgentProcess.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                new Overview(node.status().join()).json().toString())
                        .containsSubsequence(parts));
    }
}
