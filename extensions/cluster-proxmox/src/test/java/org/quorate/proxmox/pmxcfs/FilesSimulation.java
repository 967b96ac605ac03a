package org.quorate.proxmox.pmxcfs;

import static org.quorate.proxmox.pmxcfs.Follower.SECOND;
import static org.quorate.proxmox.pmxcfs.ModelGroup.MILLI;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.quorate.GroupMember;
import org.quorate.proxmox.pmxcfs.Synchronisation.Held;
import org.quorate.sim.Simulation;

/**
 * One random history of engines beside {@link ModelDaemon}s: writes, partitions, restarts, lost databases, listeners that
 * hang, and in a third of the histories an engine that applies operations wrongly. Fails as soon as a promise is broken:
 *
 * <ul>
 *   <li>P1: an engine sends nothing but its state with version 0, and changes; no message that ends a lock.
 *   <li>P2: no daemon takes its tree from an engine.
 *   <li>P3: no daemon waits longer than 2 s for an engine.
 *   <li>P4: whenever the group is at rest, a current engine that makes no mistakes has a daemon's tree.
 *   <li>P5: in the end each engine is current, has the daemons' tree, and has answered each change once.
 * </ul>
 */
final class FilesSimulation {
    /** Mistakes that the simulation has to find. */
    enum Fault {
        NONE,
        CLAIMS_ITS_VERSION,
        NO_GUARD,
        QUEUE_BEFORE_LATE_MESSAGES
    }

    private static final long FAULT_NANOS = 25 * SECOND;
    private static final List<String> DIRECTORIES = List.of(
            "d", "nodes", "nodes/a", "nodes/b", "nodes/a/lxc", "nodes/b/lxc", "priv", "priv/lock", "priv/lock/x");
    private static final List<String> FILES = List.of("f", "g", "d/f", "nodes/a/lxc/100.conf", "nodes/b/lxc/100.conf");

    int synchronisations;
    int changes;
    int wrongOperations;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final ModelGroup group;
    private final Fault fault;
    private final boolean makesMistakes;
    private final List<Daemon> daemons = new ArrayList<>();
    private final List<Jvm> jvms = new ArrayList<>();

    FilesSimulation(long seed, Fault fault) {
        simulation = new Simulation(seed);
        random = simulation.random("files");
        group = new ModelGroup(simulation);
        this.fault = fault;
        makesMistakes = oneIn(3);
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) daemons.add(new Daemon(10 * (i + 1)));
        jvms.add(new Jvm(1000));
        if (oneIn(4)) jvms.add(new Jvm(oneIn(2) ? 1001 : 15));
    }

    FilesSimulation run() {
        simulation.invariant("the daemons", this::check);
        group.partition(Map.of());
        simulation.after(0, this::write);
        simulation.after(0, this::incident);
        simulation.runTo(FAULT_NANOS);
        group.partition(Map.of());
        for (int round = 0; round < 3 || !isSettled(); round++) {
            if (round == 40) throw simulation.failure("P5: " + jvms, null);
            simulation.runFor(20 * SECOND);
            daemons.get(0).model.requestVerification();
            simulation.runFor(SECOND);
        }
        return this;
    }

    private boolean isSettled() {
        return jvms.stream()
                .allMatch(each -> each.open.isEmpty() && each.isCurrent() && each.hasTreeOf(daemons.get(0)));
    }

    private void check() {
        for (Daemon each : daemons) each.checkWait();
        if (makesMistakes || !group.isIdle()) return;
        for (Jvm each : jvms)
            if (each.isCurrent() && !each.isChecked) {
                check(daemons.stream().anyMatch(each::hasTreeOf), "P4: a tree is not that of a daemon");
                each.isChecked = true;
            }
    }

    private static void check(boolean isKept, String promise) {
        if (!isKept) throw new AssertionError(promise);
    }

    private boolean isJvm(GroupMember member) {
        return jvms.stream().anyMatch(each -> each.node.id == member.node().value());
    }

    private boolean isFaulty() {
        return simulation.nowNanos() < FAULT_NANOS;
    }

    private void write() {
        if (!isFaulty()) return;
        burst();
        simulation.after(random.nextLong(600 * MILLI), this::write);
    }

    private void burst() {
        for (int left = 1 + random.nextInt(6); left > 0; left--)
            simulation.after(random.nextLong(30 * MILLI), () -> {
                if (oneIn(3)) any(jvms).submit(operation());
                else any(daemons).submit(operation());
            });
    }

    private Operation operation() {
        int file = random.nextInt(FILES.size());
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> Operation.mkdir(any(DIRECTORIES));
            case 3, 4 -> Operation.create(FILES.get(file));
            case 5, 6 -> Operation.write(FILES.get(file), random.nextInt(3), new byte[] {(byte) random.nextInt()});
            case 7 -> Operation.rename(FILES.get(file), FILES.get((file + 1 + random.nextInt(4)) % FILES.size()));
            case 8 -> Operation.touch(oneIn(2) ? FILES.get(file) : "priv/lock/x", random.nextInt(60));
            default -> Operation.delete(oneIn(2) ? FILES.get(file) : any(DIRECTORIES));
        };
    }

    /** Writes surround each incident, and the next one often comes within its synchronisation. */
    private void incident() {
        if (!isFaulty()) return;
        burst();
        switch (random.nextInt(8)) {
            case 0 -> {
                Map<Integer, Integer> sides = new TreeMap<>();
                for (Daemon each : daemons) sides.put(each.node.id, random.nextInt(2));
                for (Jvm each : jvms) sides.put(each.node.id, random.nextInt(2));
                group.partition(sides);
            }
            case 1, 2 -> group.partition(Map.of());
            case 3, 4, 5 -> any(daemons).restart(oneIn(5), random.nextLong(oneIn(2) ? 20 * MILLI : 2 * SECOND));
            case 6 -> any(jvms).stall(random.nextLong(4 * SECOND));
            default -> any(daemons).model.requestVerification();
        }
        simulation.after(random.nextLong(oneIn(2) ? 30 * MILLI : 2 * SECOND), this::incident);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private final class Daemon implements ModelDaemon.Host {
        final ModelGroup.Node node;
        ModelDaemon model;
        private boolean isQuorate;
        private long viewNanos;

        Daemon(int id) {
            node = group.add(id);
            node.onRing = ring -> isQuorate = ring.isQuorate();
            model = join(ModelDaemon.newTree());
        }

        private ModelDaemon join(FileTree tree) {
            GroupMember self = node.join(new ModelGroup.Listener(
                    (members, hasJoined) -> {
                        viewNanos = simulation.nowNanos();
                        model.onMembers(members, hasJoined);
                    },
                    (sender, bytes) -> model.onMessage(sender, bytes)));
            return new ModelDaemon(self, tree, this);
        }

        void submit(Operation operation) {
            if (isQuorate && model.mode != ModelDaemon.Mode.LEFT) model.submit(operation);
        }

        void restart(boolean losesDatabase, long afterNanos) {
            if (model.mode == ModelDaemon.Mode.LEFT) return;
            model.mode = ModelDaemon.Mode.LEFT;
            comeBack(losesDatabase ? ModelDaemon.newTree() : model.tree, afterNanos);
        }

        private void comeBack(FileTree tree, long afterNanos) {
            node.leave();
            simulation.after(afterNanos, () -> model = join(tree));
        }

        void checkWait() {
            boolean isLate =
                    model.mode == ModelDaemon.Mode.EXCHANGING && simulation.nowNanos() - viewNanos > 2 * SECOND;
            check(!isLate, "P3: a daemon waits for a state");
        }

        @Override
        public void send(byte[] message) {
            node.send(message);
        }

        @Override
        public void leave(String why) {
            comeBack(model.tree, 5 * SECOND);
        }

        @Override
        public boolean isQuorate() {
            return isQuorate;
        }

        @Override
        public long seconds() {
            return simulation.nowNanos() / SECOND;
        }

        @Override
        public void chose(GroupMember leader) {
            check(!isJvm(leader), "P2: an engine leads");
        }
    }

    private final class Jvm {
        final ModelGroup.Node node;
        final Set<Long> open = new HashSet<>();
        final FilesEngine engine = new Engine();
        boolean isChecked;
        private long lastTicket;
        private long alarmNanos = Follower.NEVER;
        private boolean isStalled;

        Jvm(int id) {
            node = group.add(id);
            node.onRing = this::accept;
            accept(new Input.Wanted(true, ""));
        }

        boolean isCurrent() {
            return engine.problem().isEmpty();
        }

        boolean hasTreeOf(Daemon daemon) {
            return Index.of(engine.tree()).equals(Index.of(daemon.model.tree));
        }

        void submit(Operation operation) {
            open.add(++lastTicket);
            accept(new Input.Submit(lastTicket, operation, simulation.nowNanos() / SECOND));
        }

        /** The guard notices it after 1.5 to 1.8 s. */
        void stall(long nanos) {
            if (isStalled) return;
            isStalled = true;
            node.hold(nanos);
            long noticed = 1500 * MILLI + random.nextLong(300 * MILLI);
            if (noticed < nanos && fault != Fault.NO_GUARD)
                simulation.after(noticed, () -> accept(new Input.Stalled(true)));
            simulation.after(nanos + 300 * MILLI, () -> {
                isStalled = false;
                accept(new Input.Stalled(false));
            });
        }

        private void accept(@Nullable Input input) {
            List<Effect> effects = new ArrayList<>();
            if (input == null) engine.tick(simulation.nowNanos(), effects::add);
            else engine.step(simulation.nowNanos(), input, effects::add);
            effects.forEach(this::perform);
            isChecked = false;
            if (engine.deadlineNanos() >= alarmNanos) return;
            alarmNanos = engine.deadlineNanos();
            simulation.at(Math.max(alarmNanos, simulation.nowNanos()), () -> {
                alarmNanos = Follower.NEVER;
                accept(null);
            });
        }

        private void perform(Effect effect) {
            if (effect instanceof Effect.Join) {
                accept(new Input.Joining(node.join(new ModelGroup.Listener(
                        (members, hasJoined) -> accept(new Input.Members(members, hasJoined)),
                        (sender, bytes) -> accept(new Input.Delivered(sender, bytes))))));
            } else if (effect instanceof Effect.Leave) {
                node.leave();
            } else if (effect instanceof Effect.Send message) {
                if (fault != Fault.CLAIMS_ITS_VERSION) checkSent(Message.decode(message.bytes()));
                node.send(message.bytes());
            } else if (effect instanceof Effect.Answer answer) {
                check(open.remove(answer.ticket()), "P5: two answers");
                if (answer.result() == Result.DONE) changes++;
            } else if (effect instanceof Effect.Changed change && change.isTransfer()) {
                synchronisations++;
            }
        }

        private void checkSent(Message message) {
            boolean isAllowed = message.type() == Message.STATE
                    ? message.read().getLong(0) == 0 && message.read().getInt(20) == 0
                    : message.type() == Message.NORMAL && message.subtype() != Operation.Kind.UNLOCK.subtype;
            check(isAllowed, "P1: a message of type " + message.type());
        }

        @Override
        public String toString() {
            return engine.problem() + " in " + engine.tree() + " with open changes " + open;
        }
    }

    private final class Engine extends FilesEngine {
        Engine() {
            super(1 << 20);
        }

        /** A mistake also raises the version, so that this tree would win. */
        @Override
        TreeEdit.Outcome edit(FileTree before, Operation operation, long writer, long seconds) {
            TreeEdit.Outcome right = super.edit(before, operation, writer, seconds);
            if (!makesMistakes || !isFaulty() || !oneIn(20)) return right;
            wrongOperations++;
            return super.edit(right.tree(), Operation.create("wrong-" + wrongOperations), writer, seconds);
        }

        @Override
        Index state(FileTree own) {
            return fault == Fault.CLAIMS_ITS_VERSION ? Index.of(own) : super.state(own);
        }

        @Override
        List<Held> inLeadersOrder(List<Held> applied, List<Held> queued) {
            return fault == Fault.QUEUE_BEFORE_LATE_MESSAGES
                    ? super.inLeadersOrder(/* applied= */ queued, /* queued= */ applied)
                    : super.inLeadersOrder(applied, queued);
        }
    }
}
