package org.quorate.quorum.qnetd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.quorum.qdevice.wire.Algorithm;
import org.quorate.quorum.qdevice.wire.ErrorCode;
import org.quorate.quorum.qdevice.wire.HeuristicsResult;
import org.quorate.quorum.qdevice.wire.Message;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.quorum.qdevice.wire.Option;
import org.quorate.quorum.qdevice.wire.TieBreaker;
import org.quorate.testkit.Json;

/** The engine answers made-up clients as corosync-qnetd did in {@code fake-clients.json}, step by step. */
class FakeClientsTest {
    private static final List<List<Integer>> HALVES = List.of(List.of(1, 2), List.of(3, 4));
    private static final List<List<Integer>> THREE_AND_ONE = List.of(List.of(1, 2, 3), List.of(4));
    private static final HeuristicsResult PASS = HeuristicsResult.PASS;
    private static final HeuristicsResult FAIL = HeuristicsResult.FAIL;

    private final Deque<Json> steps =
            new ArrayDeque<>(Json.resource("qdevice/fake-clients.json").items());
    private final SimulatedArbiter arbiter = new SimulatedArbiter();

    @Test
    void everyRecordedStepHasTheSameAnswer() {
        invalidMessages();
        invalidRequests();
        silence();
        ffsplit();
        for (TieBreaker tie : List.of(TieBreaker.LOWEST, TieBreaker.HIGHEST, TieBreaker.node(3), TieBreaker.node(4)))
            split(Algorithm.LMS, tie, HALVES, Map.of());
        split(Algorithm.LMS, TieBreaker.LOWEST, THREE_AND_ONE, Map.of());
        split(Algorithm.LMS, TieBreaker.LOWEST, THREE_AND_ONE, Map.of(1, FAIL, 2, FAIL, 3, FAIL, 4, PASS));
        expect(join("two", Requests.init(1).with(Option.ALGORITHM, Algorithm.TWO_NODE_LMS))
                .ask(Requests.config(List.of(1, 2, 3))));
        expect(join("test", Requests.init(1).with(Option.ALGORITHM, Algorithm.TEST))
                .ask(Requests.config(List.of(1, 2)), Requests.members(4, List.of(1))));
        assertThat(steps).isEmpty();
    }

    private void invalidMessages() {
        Line line = arbiter.connect();
        expect(line.ask(Requests.of(MessageType.ECHO_REQUEST)));
        for (String hex : List.of(
                "006300000000",
                "006300000028" + "00".repeat(40),
                "000000000006000000020102",
                "000800009c40" + "00".repeat(40_000))) {
            line.write(HexFormat.of().parseHex(hex));
            expect(line.received());
        }
        expect(line.ask(Requests.of(MessageType.PREINIT_REPLY)));
        expect(line.ask(Requests.of(MessageType.INIT).with(Option.NODE_ID, 1)));
        assertThat(arbiter.refusals)
                .containsExactly(
                        "INIT_REQUIRED",
                        "UNSUPPORTED_MESSAGE",
                        "UNSUPPORTED_MESSAGE",
                        "DECODING_FAILED",
                        "MESSAGE_TOO_LONG",
                        "UNEXPECTED_MESSAGE",
                        "INVALID_HEARTBEAT");
    }

    private void invalidRequests() {
        expect(join("e", Requests.init(1).with(Option.HEARTBEAT_MILLIS, 10)).received());
        expect(join("e", Requests.init(1).with(Option.ALGORITHM, Algorithm.UNKNOWN))
                .received());
        Line first = join("e", Requests.init(1));
        expect(Map.of(
                1,
                join("e", Requests.init(1)).received(),
                2,
                join("e", Requests.init(2).with(Option.ALGORITHM, Algorithm.LMS))
                        .received(),
                3,
                join("e", Requests.init(3).with(Option.TIE_BREAKER, TieBreaker.HIGHEST))
                        .received()));
        expect(first.ask(Requests.config(List.of(2, 3))));
        expect(first.ask(Requests.config(List.of(1, 2)), Requests.members(4, List.of(2))));
        expect(first.ask(Requests.of(MessageType.ASK_FOR_VOTE)));
    }

    private void silence() {
        SimulatedArbiter.Client client = join("silent", Requests.init(1).with(Option.HEARTBEAT_MILLIS, 1000));
        long millis = Math.round(steps.remove().get("closedAfter").decimal() * 1000);
        arbiter.advanceToMillis(millis - 1);
        assertThat(client.isDropped).isFalse();
        arbiter.advanceToMillis(millis);
        assertThat(client.isDropped).isTrue();
    }

    private void ffsplit() {
        for (TieBreaker tie : List.of(TieBreaker.LOWEST, TieBreaker.HIGHEST, TieBreaker.node(3)))
            split(Algorithm.FFSPLIT, tie, HALVES, Map.of());
        split(Algorithm.FFSPLIT, TieBreaker.LOWEST, THREE_AND_ONE, Map.of());
        split(Algorithm.FFSPLIT, TieBreaker.LOWEST, HALVES, Map.of(1, FAIL, 2, PASS, 3, PASS, 4, PASS));

        FakeCluster unconfirmed = split(Algorithm.FFSPLIT, TieBreaker.LOWEST, HALVES, Map.of());
        unconfirmed.confirmsAtOnce = false;
        unconfirmed.split(12, HALVES.subList(0, 1));
        expect(unconfirmed.take());
        unconfirmed.lines.remove(3).close();
        unconfirmed.disconnect(4);
        expect(unconfirmed.take());

        FakeCluster losing = split(Algorithm.FFSPLIT, TieBreaker.LOWEST, HALVES, Map.of());
        losing.disconnect(1);
        expect(losing.take());
    }

    private FakeCluster split(
            Algorithm algorithm, TieBreaker tie, List<List<Integer>> split, Map<Integer, HeuristicsResult> heuristics) {
        SimulatedArbiter own = new SimulatedArbiter();
        FakeCluster cluster =
                new FakeCluster(own::connect, "c", new FakeCluster.Setup(4, algorithm, tie, true, heuristics));
        cluster.split(8, split);
        own.advanceToMillis(120_000 / 4);
        expect(cluster.take());
        return cluster;
    }

    private SimulatedArbiter.Client join(String cluster, Message init) {
        SimulatedArbiter.Client client = arbiter.connect();
        client.send(Requests.preinit(cluster), init);
        return client;
    }

    private void expect(List<Message> received) {
        expect(Map.of(1, received));
    }

    private void expect(Map<Integer, List<Message>> received) {
        Json step = steps.remove();
        Map<String, List<String>> actual = new TreeMap<>();
        received.forEach((id, messages) -> actual.put(
                id.toString(), messages.stream().map(FakeClientsTest::text).toList()));
        Map<String, List<String>> expected = new TreeMap<>();
        step.get("received")
                .members()
                .forEach((id, texts) ->
                        expected.put(id, texts.items().stream().map(Json::text).toList()));
        assertThat(actual).as("%s: %s", step.get("scenario"), step.get("step")).isEqualTo(expected);
    }

    private static String text(Message message) {
        Integer error =
                message.has(Option.ERROR) ? List.of(ErrorCode.values()).indexOf(message.get(Option.ERROR)) : null;
        return Stream.of(
                        message.type(),
                        message.find(Option.LIST_TYPE),
                        message.find(Option.VOTE),
                        error,
                        message.find(Option.RING))
                .filter(Objects::nonNull)
                .map(part -> part.toString().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" "));
    }
}
