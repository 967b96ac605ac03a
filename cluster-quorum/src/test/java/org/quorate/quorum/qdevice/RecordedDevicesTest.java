package org.quorate.quorum.qdevice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.quorum.qdevice.wire.HeuristicsResult;
import org.quorate.quorum.qdevice.wire.ListedNode;
import org.quorate.quorum.qdevice.wire.Message;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.quorum.qdevice.wire.Option;
import org.quorate.testkit.Json;

/** With the events and the answers that corosync-qdevice had, the client sends the same bytes. */
class RecordedDevicesTest {
    @ParameterizedTest
    @CsvSource({
        "ffsplit-2node,ffsplit,2",
        "lms-3node,lms,3",
        "2nodelms,2nodelms,2",
        "kap-on,ffsplit,2",
        "kap-off,ffsplit,2"
    })
    void sendsWhatTheRealClientSent(String file, String algorithm, int nodes) {
        for (int node = 1; node <= nodes; node++) {
            int id = node;
            List<Json> frames = Json.resource("qdevice/" + file + ".json").items().stream()
                    .filter(each -> each.get("node").integer() == id)
                    .toList();
            assertThat(frames).isNotEmpty();
            replay(node, algorithm, frames);
        }
    }

    private static void replay(int node, String algorithm, List<Json> frames) {
        String[] options = {
            "device.net.algorithm=" + algorithm,
            "device.heuristics.mode=" + (algorithm.equals("ffsplit") ? "on" : "off"),
            "device.heuristics.exec_check=/bin/true",
            "device.heuristics.interval=1",
            "device.heuristics.timeout=60000"
        };
        DeviceLab lab = inSession(frames, options);
        for (int i = 0; i < frames.size(); i++) {
            Message message = message(frames.get(i));
            if (frames.get(i).get("dir").text().equals("<")) {
                assertThat(lab.receive(message)).doesNotContain(new DeviceEffect.Disconnect());
                continue;
            }
            if (message.type() == MessageType.PREINIT) {
                assertThat(lab.sent).isEmpty();
                if (message.get(Option.SEQUENCE) == 1) lab = new DeviceLab(node, options); // a new process
                connect(lab, frames.subList(i, frames.size()));
            }
            if (lab.sent.isEmpty()) cause(lab, message);
            assertThat(lab.sent.remove().encode())
                    .as("%s: %s", frames.get(i), message)
                    .isEqualTo(frames.get(i).get("hex").hex());
        }
        // A recording can end before the last vote is confirmed.
        assertThat(lab.sent).hasSizeLessThan(2).allMatch(each -> each.type() == MessageType.VOTE_INFO_REPLY);
    }

    /** Some recordings begin within a session. Returns a client that has reached their first sequence number. */
    private static DeviceLab inSession(List<Json> frames, String[] options) {
        DeviceLab lab = DeviceLab.granted(options);
        int first = messages(frames)
                .filter(each -> each.type() == MessageType.NODE_LIST || each.type() == MessageType.HEURISTICS_CHANGE)
                .findFirst()
                .orElseThrow()
                .get(Option.SEQUENCE);
        for (int next = 7; next < first; next++) lab.step(new DeviceInput.Decided(true, DeviceLab.BOTH));
        lab.sent.clear();
        return lab;
    }

    private static void connect(DeviceLab lab, List<Json> session) {
        lab.step(new DeviceInput.Disconnected("closed"));
        messages(session)
                .filter(each -> each.type() == MessageType.NODE_LIST)
                .limit(3)
                .forEach(list -> cause(lab, list));
        lab.pass(4500);
        lab.step(new DeviceInput.Connected());
    }

    /** Supplies the event that made the real client send {@code message}. */
    private static void cause(DeviceLab lab, Message message) {
        List<ListedNode> nodes = message.all(Option.NODE);
        switch (message.type()) {
            case NODE_LIST ->
                lab.step(
                        switch (message.get(Option.LIST_TYPE)) {
                            case MEMBERSHIP -> new DeviceInput.ViewStarted(message.get(Option.RING), nodes);
                            case QUORUM -> new DeviceInput.Decided(message.get(Option.QUORATE), nodes);
                            default -> new DeviceInput.Configured(nodes, message.get(Option.CONFIG_VERSION));
                        });
            case ECHO_REQUEST -> lab.pass(8000);
            case SET_OPTION -> lab.finishHeuristics(true);
            default -> lab.pass(1);
        }
        if (message.has(Option.HEURISTICS))
            lab.finishHeuristics(message.get(Option.HEURISTICS) == HeuristicsResult.PASS);
    }

    private static Stream<Message> messages(List<Json> frames) {
        return frames.stream().map(RecordedDevicesTest::message);
    }

    private static Message message(Json frame) {
        return ((Message.Decoded.Ok) Message.decode(frame.get("hex").hex())).message();
    }
}
