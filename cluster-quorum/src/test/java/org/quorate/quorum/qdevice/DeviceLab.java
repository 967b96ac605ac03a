package org.quorate.quorum.qdevice;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.RingId;
import org.quorate.quorum.qdevice.wire.Algorithm;
import org.quorate.quorum.qdevice.wire.ErrorCode;
import org.quorate.quorum.qdevice.wire.ListedNode;
import org.quorate.quorum.qdevice.wire.Message;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.quorum.qdevice.wire.Option;
import org.quorate.quorum.qdevice.wire.TlsSupport;
import org.quorate.quorum.qdevice.wire.Vote;
import org.quorate.spi.QuorumSettings;

/** A client in simulated time, and the effects that it has produced. */
final class DeviceLab {
    static final RingId RING = new RingId(1, 9);
    static final List<ListedNode> BOTH = List.of(ListedNode.of(1), ListedNode.of(2));

    final DeviceClient client;
    final List<DeviceEffect> effects = new ArrayList<>();
    final ArrayDeque<Message> sent = new ArrayDeque<>();
    long lastRun;
    private long now;

    DeviceLab(int node, String... options) {
        client = new DeviceClient(
                DeviceOptions.of(settings(options), false).orElseThrow(),
                "prod-central",
                NodeId.of(node),
                new SplittableRandom(1));
    }

    /** Returns the settings of two nodes with a device, and further options as {@code key=value}. */
    static QuorumSettings settings(String... options) {
        TreeMap<String, String> all = new TreeMap<>(Map.of("device.model", "net", "device.net.host", "arbiter"));
        for (String each : options) all.put(each.split("=", 2)[0], each.split("=", 2)[1]);
        return new QuorumSettings(
                NodeId.of(1),
                List.of(NodeConfig.of(1, "a", "10.0.0.1"), NodeConfig.of(2, "b", "10.0.0.2")),
                all,
                Map.of());
    }

    /** Returns a quorate node that has sent its first message. */
    static DeviceLab connected(String... options) {
        DeviceLab lab = new DeviceLab(1, options);
        lab.step(new DeviceInput.Configured(BOTH, 0));
        lab.step(new DeviceInput.ViewStarted(RING, BOTH));
        lab.step(new DeviceInput.Decided(true, BOTH));
        lab.pass(0);
        lab.step(new DeviceInput.Connected());
        return lab;
    }

    /** Returns a quorate node that has the vote. */
    static DeviceLab granted(String... options) {
        DeviceLab lab = connected(options);
        lab.offer(TlsSupport.UNSUPPORTED);
        lab.answerInit(ErrorCode.NONE);
        lab.finishHeuristics(true);
        lab.vote(Vote.ACK, RING);
        return lab;
    }

    List<DeviceEffect> offer(TlsSupport tls) {
        return receive(
                reply(MessageType.PREINIT_REPLY).with(Option.TLS, tls).with(Option.CLIENT_CERTIFICATE_REQUIRED, true));
    }

    void answerInit(ErrorCode error) {
        receive(reply(MessageType.INIT_REPLY)
                .with(Option.ERROR, error)
                .with(Option.MAX_REQUEST_BYTES, Message.MAX_BYTES)
                .with(Option.SUPPORTED_OPTIONS, Option.CODES)
                .with(Option.SUPPORTED_ALGORITHMS, List.of(Algorithm.values())));
    }

    Message reply(MessageType type) {
        return Message.of(type).with(Option.SEQUENCE, sent.getLast().get(Option.SEQUENCE));
    }

    List<DeviceEffect> vote(Vote vote, RingId ring) {
        return receive(Message.of(MessageType.VOTE_INFO)
                .with(Option.SEQUENCE, 1)
                .with(Option.VOTE, vote)
                .with(Option.RING, ring));
    }

    List<DeviceEffect> finishHeuristics(boolean passed) {
        return step(new DeviceInput.HeuristicsDone(lastRun, passed));
    }

    List<DeviceEffect> receive(Message message) {
        return step(new DeviceInput.Received(Message.decode(message.encode())));
    }

    List<DeviceEffect> step(DeviceInput input) {
        effects.clear();
        client.step(now, input, this::add);
        return effects;
    }

    List<DeviceEffect> pass(long millis) {
        effects.clear();
        long end = now + millis * 1_000_000;
        while (client.deadlineNanos() <= end) {
            now = Math.max(now, client.deadlineNanos());
            client.tick(now, this::add);
        }
        now = end;
        return effects;
    }

    private void add(DeviceEffect effect) {
        effects.add(effect);
        if (effect instanceof DeviceEffect.Send send) sent.add(send.message());
        if (effect instanceof DeviceEffect.RunHeuristics run) lastRun = run.run();
    }
}
