package org.quorate.core.sim;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.quorate.GroupMember;
import org.quorate.core.runtime.group.ReplicaGroup;
import org.quorate.sim.Simulation;

/**
 * Members of the store's group that come and go, send numbered messages and wait for barriers on all nodes. Throws an
 * {@link AssertionError} at the first broken promise of {@link ReplicaGroup}:
 *
 * <ol>
 *   <li>Members that have a view of the same number see the same members in it. Two rings can have the same sequence,
 *     but then no node is in both.
 *   <li>What one member receives in a view is the beginning of what the others receive, up to the end of the order; and
 *       all of it, if both go on to the next view of the ring.
 *   <li>When a barrier is reached, no member of its ring had been in a later one before the call, and everything that
 *       they had received in this ring before the call has arrived.
 * </ol>
 */
final class ReplicaGroupChecker implements Programs {
    private static final long MEAN_STAY_NANOS = 700_000_000L;
    private static final long MEAN_GAP_NANOS = 20_000_000L;
    private static final int LONGEST_BYTES = 100_000;

    /** A view as all its members know it. */
    private record ViewKey(long ring, long change, List<GroupMember> members) {}

    /** What was received in a view before the end of the order. */
    private static final class Log {
        final List<Long> messages = new ArrayList<>();

        /** The next view within the ring, for members that went on to it. */
        @Nullable
        ViewKey next;
        /** How many messages they had received before. */
        int end;
    }

    /** What a member has received in one ring, and the number of the view in which it was. */
    private record Received(GroupMember member, long ring, Map<Long, Long> messages) {}

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Map<Integer, Program> programs = new TreeMap<>();
    private final Map<ViewKey, Log> logs = new HashMap<>();
    private final Map<Long, Set<ViewKey>> views = new HashMap<>();
    private long nextMessage;
    private long received;
    private long barriers;

    ReplicaGroupChecker(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.random("replica group");
    }

    long received() {
        return received;
    }

    long barriers() {
        return barriers;
    }

    @Override
    public void started(int node, ReplicaGroup group) {
        Program program = new Program(node, group);
        programs.put(node, program);
        if (random.nextInt(3) > 0) program.open();
        program.comeAndGo();
        program.talk();
    }

    @Override
    public void ended(int node) {
        programs.remove(node);
    }

    /** One node's program in one life. */
    private final class Program implements ReplicaGroup.Listener {
        private final int node;
        private final ReplicaGroup group;
        private @Nullable GroupMember self;
        private boolean ordered;
        private @Nullable ViewKey view;
        private int receivedInView;
        private @Nullable Received inRing;
        private long firstChange;

        Program(int node, ReplicaGroup group) {
            this.node = node;
            this.group = group;
        }

        private boolean isAlive() {
            return programs.get(node) == this;
        }

        void open() {
            self = group.open(this);
        }

        private void later(long meanNanos, Runnable task) {
            simulation.after(random.nextLong(2 * meanNanos), () -> {
                if (isAlive()) group.loop().execute(task);
            });
        }

        void comeAndGo() {
            later(MEAN_STAY_NANOS, () -> {
                if (self != null) {
                    group.close();
                    self = null;
                    ordered = false;
                    view = null;
                    inRing = null;
                } else {
                    open();
                }
                comeAndGo();
            });
        }

        void talk() {
            later(MEAN_GAP_NANOS, () -> {
                if (random.nextInt(3) == 0) await();
                else if (self != null) send();
                talk();
            });
        }

        private void send() {
            int bytes = random.nextInt(20) == 0 ? random.nextInt(LONGEST_BYTES) : 0;
            group.send(ByteBuffer.allocate(Long.BYTES + bytes)
                    .putLong(nextMessage++)
                    .array());
        }

        // what is received

        @Override
        public void orderEnded() {
            check(ordered, "the end of an order that did not hold");
            ordered = false;
        }

        @Override
        public void view(long ring, long change, List<GroupMember> members) {
            ViewKey key = new ViewKey(ring, change, members);
            GroupMember me = self;
            check(me != null && members.contains(me), key + " without itself");
            if (me == null) return;
            for (ViewKey other : views.computeIfAbsent(ring, r -> new HashSet<>()))
                check(
                        other.change != change
                                || other.members.equals(members)
                                || Collections.disjoint(nodes(other), nodes(key)),
                        key + ", but others have " + other);
            views.get(ring).add(key);
            ViewKey before = view;
            if (before == null || before.ring != ring) {
                check(before == null || Long.compareUnsigned(before.ring, ring) < 0, key + " after " + before);
                inRing = new Received(me, ring, new HashMap<>());
                firstChange = change;
            } else {
                check(before.change < change, key + " after " + before);
                if (ordered) end(before, key);
            }
            view = key;
            receivedInView = 0;
            ordered = true;
        }

        private void end(ViewKey key, ViewKey next) {
            Log log = log(key);
            if (log.next == null) {
                log.next = next;
                log.end = receivedInView;
            }
            check(
                    log.end == receivedInView && next.equals(log.next),
                    receivedInView + " messages between " + key + " and " + next + ", but others received " + log.end
                            + " before " + log.next);
        }

        @Override
        public void message(GroupMember sender, byte[] payload) {
            ViewKey present = view;
            Received all = inRing;
            check(present != null && all != null, "a message before the first view");
            if (present == null || all == null) return;
            long message = ByteBuffer.wrap(payload).getLong();
            received++;
            if (!ordered) return;
            all.messages.put(message, present.change);
            List<Long> messages = log(present).messages;
            if (receivedInView == messages.size()) messages.add(message);
            check(
                    messages.get(receivedInView) == message,
                    "message " + message + " as number " + receivedInView + " of " + present
                            + ", where others received " + messages.get(receivedInView));
            receivedInView++;
        }

        private Log log(ViewKey key) {
            return logs.computeIfAbsent(key, k -> new Log());
        }

        // barriers

        private void await() {
            Map<Received, Set<Long>> before = new HashMap<>();
            for (Program other : programs.values())
                if (other != this && other.inRing != null)
                    before.put(other.inRing, new HashSet<>(other.inRing.messages.keySet()));
            group.barrier(() -> reached(before));
        }

        private void reached(Map<Received, Set<Long>> before) {
            barriers++;
            ViewKey present = view;
            Received mine = inRing;
            if (!ordered || present == null || mine == null) return;
            before.forEach((other, messages) -> {
                if (!present.members.contains(other.member)) return;
                check(
                        Long.compareUnsigned(other.ring, mine.ring) <= 0,
                        "a barrier in " + present + ", but " + other.member + " was in ring " + other.ring + " before");
                if (other.ring != mine.ring) return;
                for (long message : messages)
                    check(
                            other.messages.get(message) < firstChange || mine.messages.containsKey(message),
                            "a barrier in " + present + ", but not message " + message + ", which " + other.member
                                    + " had received before");
            });
        }

        private void check(boolean good, String what) {
            if (!good) throw new AssertionError("node " + node + " has " + what);
        }
    }

    private static Set<Integer> nodes(ViewKey view) {
        Set<Integer> nodes = new HashSet<>();
        for (GroupMember member : view.members) nodes.add(member.node().value());
        return nodes;
    }
}
