package org.quorate.quorum.qnetd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.quorum.qdevice.wire.HeuristicsResult;
import org.quorate.quorum.qdevice.wire.Message;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.testkit.Json;

/** Given what real clients sent to corosync-qnetd, the engine sends the same bytes to each of them. */
class RecordedSessionsTest {
    private SimulatedArbiter arbiter = new SimulatedArbiter();
    private long nextHeartbeatMillis = 8000;
    private final Map<Integer, Line> lines = new TreeMap<>();
    /** What the recordings do not contain, by time in milliseconds. */
    private final TreeMap<Long, Runnable> events = new TreeMap<>();

    @Test
    void ffsplit() {
        events.put(72_640L, () -> lines.get(2).close());
        events.put(98_000L, () -> arbiter = new SimulatedArbiter());
        events.put(110_240L, () -> lines.get(1).close());
        replay(recording("ffsplit-2node"));
    }

    @Test
    void lms() {
        events.put(68_000L, () -> lines.get(2).close());
        List<Json> recording = new ArrayList<>(recording("lms-3node"));
        // these lists of nodes 3 and 2 arrived together, and the daemon read the older connection first
        int first =
                recording.stream().map(RecordedSessionsTest::millis).toList().indexOf(33_701L);
        Collections.swap(recording, first, first + 1);
        replay(recording);
    }

    @Test
    void twoNodeLms() {
        events.put(29_600L, () -> lines.get(1).close());
        replay(recording("2nodelms"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepActivePartition(boolean on) {
        // the recording starts after two votes for each node
        List<Integer> both = List.of(1, 2);
        for (int id : both) {
            lines.put(id, arbiter.connect());
            lines.get(id)
                    .send(Requests.preinit("c"), Requests.init(id), Requests.keepActive(on), Requests.config(both));
        }
        for (int id : both) lines.get(id).send(Requests.members(4, both));
        lines.get(1).send(Requests.heuristics(HeuristicsResult.FAIL));
        lines.values().forEach(Line::frames);
        events.put(38_800L, () -> lines.get(1).close());
        replay(recording(on ? "kap-on" : "kap-off"));
    }

    private void replay(List<Json> recording) {
        Map<Integer, List<String>> expected = new TreeMap<>();
        Map<Integer, List<String>> actual = new TreeMap<>();
        for (Json entry : recording) {
            while (!events.isEmpty() && events.firstKey() <= millis(entry))
                events.pollFirstEntry().getValue().run();
            advanceTo(millis(entry), actual);
            int node = entry.get("node").integer();
            byte[] frame = entry.get("hex").hex();
            if (entry.get("dir").text().equals("<")) add(expected, node, frame);
            else write(node, frame);
            collect(actual);
        }
        assertThat(expected)
                .hasSizeGreaterThan(1)
                .allSatisfy((node, frames) -> assertThat(actual.get(node)).containsExactlyElementsOf(frames));
    }

    private void write(int node, byte[] frame) {
        Message message = Line.decode(frame);
        if (message.type() == MessageType.PREINIT) lines.put(node, arbiter.connect());
        lines.get(node).write(frame);
    }

    private static void add(Map<Integer, List<String>> frames, int node, byte[] frame) {
        frames.computeIfAbsent(node, id -> new ArrayList<>())
                .add(Line.decode(frame) + " " + HexFormat.of().formatHex(frame));
    }

    /** Sends the heartbeats that the recordings leave out. */
    private void advanceTo(long millis, Map<Integer, List<String>> actual) {
        for (; nextHeartbeatMillis <= millis; nextHeartbeatMillis += 8000) {
            arbiter.advanceToMillis(nextHeartbeatMillis);
            collect(actual);
            lines.values().forEach(line -> line.ask(Requests.of(MessageType.ECHO_REQUEST)));
        }
        arbiter.advanceToMillis(millis);
    }

    private void collect(Map<Integer, List<String>> actual) {
        lines.forEach((id, line) -> line.frames().forEach(sent -> add(actual, id, sent)));
    }

    private static List<Json> recording(String name) {
        return Json.resource("qdevice/" + name + ".json").items();
    }

    private static long millis(Json entry) {
        return Math.round(entry.get("t").decimal() * 1000);
    }
}
