package org.quorate.quorum.qnetd;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.quorate.RingId;
import org.quorate.quorum.qdevice.wire.Algorithm;
import org.quorate.quorum.qdevice.wire.HeuristicsResult;
import org.quorate.quorum.qdevice.wire.Message;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.quorum.qdevice.wire.Option;
import org.quorate.quorum.qdevice.wire.TieBreaker;
import org.quorate.quorum.qdevice.wire.Vote;

/** Clients of one cluster. They start in one ring, and record what they receive from then on. */
final class FakeCluster implements AutoCloseable {
    /** How the nodes are configured; those missing in {@code heuristics} have none. */
    record Setup(
            int size,
            Algorithm algorithm,
            TieBreaker tieBreaker,
            boolean keepsActive,
            Map<Integer, HeuristicsResult> heuristics) {
        static Setup ffsplit(int size) {
            return new Setup(size, Algorithm.FFSPLIT, TieBreaker.LOWEST, true, Map.of());
        }

        List<Integer> ids() {
            return IntStream.rangeClosed(1, size).boxed().toList();
        }
    }

    final Map<Integer, Line> lines = new TreeMap<>();
    /** The nodes that have received an ACK and have not confirmed a later NACK. */
    final Set<Integer> holders = new TreeSet<>();
    /** If false, confirmations are delayed until {@link #confirmOne}. */
    boolean confirmsAtOnce = true;

    private final Supplier<? extends Line> connector;
    private final String name;
    private final Setup setup;
    private final Map<Integer, List<Message>> log = new TreeMap<>();
    private final Map<Integer, Deque<Message>> unconfirmed = new TreeMap<>();
    private final Map<Integer, List<Integer>> members = new TreeMap<>();

    FakeCluster(Supplier<? extends Line> connector, String name, Setup setup) {
        this(connector, name, setup, setup.ids());
    }

    /** Only the nodes {@code present} are connected, in a ring of their own. */
    FakeCluster(Supplier<? extends Line> connector, String name, Setup setup, List<Integer> present) {
        this.connector = connector;
        this.name = name;
        this.setup = setup;
        for (int id : present) connect(id, Requests.FIRST_RING.sequence(), present);
        log.clear();
    }

    void connect(int id, long ringSequence, List<Integer> ids) {
        Line line = connector.get();
        lines.put(id, line);
        unconfirmed.put(id, new ArrayDeque<>());
        Message init = Requests.init(id)
                .with(Option.ALGORITHM, setup.algorithm())
                .with(Option.TIE_BREAKER, setup.tieBreaker())
                .with(Option.RING, new RingId(ids.get(0), ringSequence));
        line.send(Requests.preinit(name), init, Requests.keepActive(setup.keepsActive()), Requests.config(setup.ids()));
        report(id, ringSequence, ids);
    }

    void report(int id, long ringSequence, List<Integer> ids) {
        members.put(id, ids);
        send(
                id,
                Requests.members(ringSequence, ids)
                        .with(Option.HEURISTICS, setup.heuristics().get(id)));
    }

    void split(long ringSequence, List<List<Integer>> partitions) {
        for (List<Integer> partition : partitions) for (int id : partition) report(id, ringSequence, partition);
    }

    void send(int id, Message message) {
        lines.get(id).send(message);
        collect(id);
        if (setup.algorithm() == Algorithm.FFSPLIT) settle(); // the others never write to a third party
    }

    void disconnect(int id) {
        lines.remove(id).close();
        unconfirmed.remove(id);
        holders.remove(id);
        settle();
    }

    void settle() {
        lines.keySet().forEach(this::collect);
        if (confirmsAtOnce) for (int id : lines.keySet()) confirmOne(id);
    }

    /** Confirms the oldest vote info of a node, if there is one. */
    void confirmOne(int id) {
        Message info = unconfirmed.get(id).poll();
        if (info == null) return;
        if (!isAck(info) && unconfirmed.get(id).stream().noneMatch(FakeCluster::isAck)) holders.remove(id);
        send(id, Requests.confirm(info));
    }

    /** Returns what each node has received since the last call. */
    Map<Integer, List<Message>> take() {
        settle();
        Map<Integer, List<Message>> taken = new TreeMap<>(log);
        log.clear();
        return taken;
    }

    private void collect(int id) {
        for (Message message : lines.get(id).received()) {
            log.computeIfAbsent(id, key -> new ArrayList<>()).add(message);
            if (message.type() == MessageType.VOTE_INFO) unconfirmed.get(id).add(message);
            if (isAck(message)) granted(id);
        }
    }

    /** The promise of ffsplit: whoever gets the vote shares a partition with all who may still use it. */
    private void granted(int id) {
        holders.add(id);
        if (setup.algorithm() == Algorithm.FFSPLIT && !members.get(id).containsAll(holders))
            throw new AssertionError(
                    "two partitions have the vote: " + holders + " in " + members + ", " + setup + ", " + log);
    }

    private static boolean isAck(Message message) {
        return message.find(Option.VOTE) == Vote.ACK;
    }

    @Override
    public void close() {
        lines.values().forEach(Line::close);
    }
}
