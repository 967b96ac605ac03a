package org.quorate.proxmox.pmxcfs;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.quorate.GroupMember;
import org.quorate.NodeId;
import org.quorate.sim.Simulation;

/**
 * One group in simulated time, as a ring provides it. Each side of a partition has one order. What a node has sent waits for
 * its turn, also across changes of the members, and each process handles its events at its own pace.
 */
final class ModelGroup {
    static final long MILLI = 1_000_000;

    /** What a member receives. */
    record Listener(BiConsumer<List<GroupMember>, Boolean> onMembers, BiConsumer<GroupMember, byte[]> onMessage) {}

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private int lastMember;

    ModelGroup(Simulation simulation) {
        this.simulation = simulation;
        random = simulation.random("group");
    }

    Node add(int id) {
        Node node = new Node(id);
        nodes.put(id, node);
        return node;
    }

    boolean isIdle() {
        return nodes.values().stream().allMatch(each -> each.requests.isEmpty() && each.events.isEmpty());
    }

    /** Puts each node on a side. The members see who has left, then who has joined, then the quorum. */
    void partition(Map<Integer, Integer> sides) {
        Map<Node, List<GroupMember>> before = new TreeMap<>((one, other) -> one.id - other.id);
        for (Node each : nodes.values()) before.put(each, each.members());
        for (Node each : nodes.values()) each.side = sides.getOrDefault(each.id, 0);
        before.forEach((node, former) -> {
            List<GroupMember> now = node.members();
            List<GroupMember> stayed = former.stream().filter(now::contains).toList();
            if (!stayed.equals(former)) node.receive(it -> it.onMembers.accept(stayed, false));
            if (!stayed.equals(now)) node.receive(it -> it.onMembers.accept(now, true));
            List<Node> ring = node.ring();
            Input.Ring state = new Input.Ring(2 * ring.size() > nodes.size(), ring.get(0).id < node.id);
            node.post(() -> node.onRing.accept(state));
        });
    }

    /** A node with at most one member at a time. */
    final class Node {
        final int id;
        Consumer<Input.Ring> onRing = ring -> {};
        private final Deque<Runnable> requests = new ArrayDeque<>();
        private final Deque<Runnable> events = new ArrayDeque<>();
        private int side;
        private long heldUntilNanos;

        /** As the ring knows it. */
        private @Nullable GroupMember joined;

        /** As the process knows it. */
        private @Nullable GroupMember self;

        private @Nullable Listener listener;

        Node(int id) {
            this.id = id;
        }

        GroupMember join(Listener receiver) {
            GroupMember member = new GroupMember(NodeId.of(id), ++lastMember);
            self = member;
            listener = receiver;
            request(() -> {
                joined = member;
                announce(true);
            });
            return member;
        }

        void leave() {
            self = null;
            request(() -> {
                joined = null;
                announce(false);
            });
        }

        void send(byte[] message) {
            GroupMember sender = self;
            if (sender == null) return;
            request(() -> ring().forEach(each -> each.receive(it -> it.onMessage.accept(sender, message))));
        }

        /** The process handles no event for this long. */
        void hold(long nanos) {
            heldUntilNanos = simulation.nowNanos() + nanos;
        }

        private void announce(boolean hasJoined) {
            List<GroupMember> now = members();
            for (Node each : ring()) each.receive(it -> it.onMembers.accept(now, hasJoined));
        }

        private List<Node> ring() {
            return nodes.values().stream().filter(each -> each.side == side).toList();
        }

        private List<GroupMember> members() {
            List<GroupMember> members = new ArrayList<>();
            for (Node each : ring()) if (each.joined != null) members.add(each.joined);
            return members;
        }

        private void receive(Consumer<Listener> event) {
            GroupMember receiver = joined;
            if (receiver == null) return;
            post(() -> {
                if (receiver.equals(self)) event.accept(listener);
            });
        }

        private void request(Runnable step) {
            requests.add(step);
            if (requests.size() == 1) simulation.after(random.nextLong(5 * MILLI), this::takeTurn);
        }

        private void takeTurn() {
            for (int left = 1 + random.nextInt(8); left > 0 && !requests.isEmpty(); left--)
                requests.remove().run();
            if (!requests.isEmpty()) simulation.after(random.nextLong(5 * MILLI), this::takeTurn);
        }

        private void post(Runnable event) {
            events.add(event);
            if (events.size() == 1) simulation.after(random.nextLong(2 * MILLI), this::handle);
        }

        private void handle() {
            if (simulation.nowNanos() < heldUntilNanos) {
                simulation.at(heldUntilNanos, this::handle);
                return;
            }
            events.element().run();
            events.remove();
            if (!events.isEmpty()) simulation.after(random.nextLong(MILLI / 10), this::handle);
        }
    }
}
