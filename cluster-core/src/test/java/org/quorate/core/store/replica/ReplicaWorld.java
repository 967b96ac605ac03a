package org.quorate.core.store.replica;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.quorate.GroupMember;
import org.quorate.NodeId;
import org.quorate.core.store.replica.ReplicaInput.TieBreaker;

/**
 * Everything around the replicas: rings with the promises of Totem and no more, the quorum device, and time. Each step
 * is atomic. {@link Truth} has the checks; a violation is an {@link AssertionError}.
 *
 * <p>The messages of a ring have one order, and a member delivers a part of it from the beginning until it leaves the
 * ring. Members that leave together for the same next ring deliver the same messages up to the first one that none of
 * them has. Then the order ends, and they deliver what they have sent themselves behind this gap. The sender may be the
 * only one that ever delivers a message. Messages that wait for the token when the ring changes are sent in the next
 * ring; one may be half sent, and is then delivered only to those who were in the old ring.
 */
final class ReplicaWorld {
    static final UUID STORE = new UUID(0, 1);
    static final long SECOND = 1_000_000_000L;

    /**
     * A message on its way, or in the order of a ring.
     *
     * @param message null for a change of the group
     * @param joins whether the change of the group adds the member
     * @param receivers the nodes that can put it together; null for all
     */
    record Sent(
            SimulatedReplica from,
            GroupMember member,
            ReplicaMessage message,
            boolean joins,
            List<SimulatedReplica> receivers) {}

    static final class Ring {
        final long sequence;
        final List<SimulatedReplica> nodes;
        final List<Sent> order = new ArrayList<>();
        /** The index of the node that gets the token next; -1 if it is lost. */
        private int token;

        Ring(long sequence, List<SimulatedReplica> nodes) {
            this.sequence = sequence;
            this.nodes = nodes;
        }
    }

    /** What decides if half of the voters is left. */
    enum Tie {
        NOTHING,
        DEVICE,
        LOWEST_NODE
    }

    final SplittableRandom random;
    final PlantedFault fault;
    final Tie tie;
    final ReplicaLimits limits;
    final List<SimulatedReplica> nodes = new ArrayList<>();
    private final Map<UUID, Truth> truths = new HashMap<>();
    final SimulatedDevice device = new SimulatedDevice(this);

    private int lastMember;
    private long lastReplica;
    private long lastStore;
    long nowNanos;
    long lastValue;
    long lastTicket;
    int acknowledged;
    int reads;
    int snapshots;
    /** How often a disk has forgotten entries that it had written. */
    int forgotten;
    /** How often the rules have fallen for a replica of the former release. */
    int lowered;
    /** How often half of the voters has continued. */
    int survivals;
    /** What happened; null if nobody wants to know. */
    StringBuilder trace;

    /**
     * Creates nodes that know each other. The first ones are voters, the next ones have an empty disk, and the others
     * have no store.
     */
    ReplicaWorld(
            SplittableRandom random,
            int voters,
            int learners,
            int others,
            Tie tie,
            ReplicaLimits limits,
            PlantedFault fault) {
        this.random = random;
        this.fault = fault;
        this.tie = tie;
        this.limits = limits;
        SortedMap<UUID, NodeId> first = new TreeMap<>();
        for (int i = 1; i <= voters; i++) first.put(new UUID(1, i), NodeId.of(i));
        LogEntry entry = new LogEntry.Epoch(ViewId.NONE, List.of(), first);
        truths.put(DurableState.NO_STORE, new Truth(History.EMPTY));
        if (voters > 0) truths.put(STORE, new Truth(History.EMPTY.plus(entry)));
        for (int i = 1; i <= voters + learners + others; i++) {
            DurableState disk = DurableState.empty(newReplica());
            LogChange create = new LogChange(STORE, ViewId.NONE, Checkpoint.START, 1, 1, List.of(entry));
            SimulatedReplica node = new SimulatedReplica(this, i, i <= voters ? disk.after(create) : disk);
            nodes.add(node);
            form(List.of(node));
            if (i <= voters + learners) node.open();
        }
    }

    UUID newReplica() {
        return new UUID(1, ++lastReplica);
    }

    GroupMember newMember(NodeId node) {
        return new GroupMember(node, ++lastMember);
    }

    /** Ends the checks, because something happens that no algorithm survives. */
    void forgetTruth() {
        truths.replaceAll((store, truth) -> Truth.unchecked());
    }

    Truth truth(UUID store) {
        return truths.get(store);
    }

    /** A replica starts a store of its own. */
    void founded(DurableState disk, LogChange change) {
        if (!truths.containsKey(change.store()))
            truths.put(change.store(), truths.get(disk.store()).continued(change));
    }

    ReplicaInput.Configured configuration(SimulatedReplica node) {
        TieBreaker rule = tie != Tie.LOWEST_NODE
                ? TieBreaker.DEVICE
                : node == nodes.get(0) ? TieBreaker.THIS_NODE : TieBreaker.OTHER_NODE;
        SortedSet<NodeId> founders = new TreeSet<>();
        if (!truths.containsKey(STORE)) for (SimulatedReplica each : nodes) founders.add(each.id);
        return new ReplicaInput.Configured(founders, new UUID(2, ++lastStore), rule);
    }

    void note(Object who, String what) {
        if (trace != null)
            trace.append(nowNanos / 1_000_000)
                    .append(" ms  node ")
                    .append(who)
                    .append(' ')
                    .append(what)
                    .append('\n');
    }

    String show(Object event) {
        if (trace == null) return "";
        byte[] payload = event instanceof ReplicaInput.Message message
                ? message.payload()
                : event instanceof ReplicaEffect.Multicast sent ? sent.message() : null;
        return payload == null
                ? event.toString()
                : ReplicaMessageCodec.decode(payload).orElseThrow().toString();
    }

    void advance(long nanos) {
        nowNanos += nanos;
        nodes.forEach(SimulatedReplica::tick);
    }

    /** The node sends, receives and handles everything that is there. */
    void finishMessages(SimulatedReplica node) {
        while (!node.votes.isEmpty()) device.deliver(node);
        while (!node.outbox.isEmpty()) send(node);
        while (node.delivered < node.ring.order.size()) deliver(node);
        node.tick();
    }

    /** Lets all nodes that are up do everything that they can for some time. */
    void settle(int seconds) {
        List<SimulatedReplica> up = nodes.stream().filter(node -> node.isUp).toList();
        for (int quarter = 0; quarter < 4 * seconds; quarter++) {
            if (tie == Tie.DEVICE) {
                up.forEach(device::connect);
                device.vote(up.get(0).ring);
            }
            for (boolean moves = true; moves; ) {
                moves = false;
                for (SimulatedReplica node : up) {
                    boolean canWrite = node.isWriting() && !node.isDiskStuck;
                    moves |= canWrite || !node.outbox.isEmpty() || node.delivered < node.ring.order.size();
                    finishMessages(node);
                    if (canWrite) node.written();
                }
            }
            for (int visit = 0; visit < 3 * up.size(); visit++) for (SimulatedReplica node : up) token(node.ring);
            advance(SECOND / 4);
        }
    }

    // ---- rings

    /** The node's next message gets its place in the order. */
    void send(SimulatedReplica node) {
        Sent sent = node.outbox.remove();
        node.ring.order.add(sent);
    }

    void deliver(SimulatedReplica node) {
        accept(node, node.ring.order.get(node.delivered++));
        node.passBarriers();
    }

    private void accept(SimulatedReplica node, Sent sent) {
        if (sent.receivers() != null && !sent.receivers().contains(node)) return;
        if (sent.message() != null) {
            if (node.isMember()) node.receive(sent.member(), sent.message());
            return;
        }
        boolean isChange = sent.joins() ? node.group.add(sent.member()) : node.group.remove(sent.member());
        if (!isChange) return;
        node.changes++;
        if (!node.isBetweenRings || fault == PlantedFault.GAP_IGNORED) view(node);
    }

    private void view(SimulatedReplica node) {
        if (!node.isMember()) return;
        node.view(new ViewId(node.ring.sequence, node.changes));
    }

    /** These nodes form a ring. They may come from several rings whose other members are alive. */
    void form(List<SimulatedReplica> members) {
        note(members, "form a ring");
        long sequence = 0;
        for (SimulatedReplica node : members) sequence = Math.max(sequence, node.ringSequence);
        Ring next = new Ring(sequence + 1, members);
        for (SimulatedReplica first : members) {
            if (first.ring == null || first.isBetweenRings) continue;
            leave(
                    first.ring,
                    members.stream().filter(node -> node.ring == first.ring).toList());
        }
        SortedSet<GroupMember> group = new TreeSet<>();
        for (SimulatedReplica node : members)
            for (GroupMember member : node.group) if (member.node().equals(node.id)) group.add(member);
        for (SimulatedReplica node : members) {
            node.ring = next;
            node.ringSequence = next.sequence;
            node.delivered = 0;
            node.group = new TreeSet<>(group);
            node.changes = 0;
            node.isBetweenRings = false;
            node.restartBarriers();
        }
        for (SimulatedReplica node : members) view(node);
    }

    /** The nodes deliver what is left of their old ring. */
    private void leave(Ring old, List<SimulatedReplica> together) {
        int most = together.stream().mapToInt(node -> node.delivered).max().orElseThrow();
        // the first message that none of them has can be any but their own
        List<Integer> gaps = new ArrayList<>(List.of(old.order.size()));
        for (int i = most; i < old.order.size(); i++)
            if (!together.contains(old.order.get(i).from())) gaps.add(i);
        int gap = gaps.get(random.nextInt(gaps.size()));
        for (SimulatedReplica node : together) {
            while (node.delivered < gap) deliver(node);
            node.isBetweenRings = true;
            if (node.isMember() && fault != PlantedFault.GAP_IGNORED) node.step(new ReplicaInput.OrderEnded());
            for (Sent sent : List.copyOf(old.order.subList(gap, old.order.size())))
                if (together.contains(sent.from())) accept(node, sent);
            Sent first = node.outbox.peek();
            if (first != null && first.message() != null && first.receivers() == null && random.nextInt(4) == 0) {
                node.outbox.remove();
                node.outbox.addFirst(new Sent(first.from(), first.member(), first.message(), false, together));
            }
        }
    }

    /** The token reaches the next node, unless that has left the ring. */
    void token(Ring ring) {
        if (ring.token < 0) return;
        SimulatedReplica node = ring.nodes.get(ring.token);
        if (!node.isUp || node.ring != ring) {
            ring.token = -1;
            return;
        }
        ring.token = (ring.token + 1) % ring.nodes.size();
        node.visit();
        node.passBarriers();
    }
}
