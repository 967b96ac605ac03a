package org.quorate.core.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.quorate.NodeId;
import org.quorate.core.store.replica.ReplicaWorld.Sent;
import org.quorate.core.store.replica.ReplicaWorld.Tie;

/** A member that sends wrong messages can make a replica wait, but breaks none of its invariants and stops no node. */
class HostileReplicaTest {
    private static final long SEED = Long.getLong("quorate.seed", System.nanoTime());

    @Test
    void changedAndRepeatedMessagesThrowNothing() {
        System.out.println("quorate.seed=" + SEED);
        Random random = new Random(SEED);
        long dropped = 0;
        for (int run = 0; run < Integer.getInteger("quorate.store.runs", 300); run++) dropped += run(random);
        assertThat(dropped).isPositive();
    }

    /** A replica returns and catches up, while each message may be followed or replaced by a changed one. */
    private static long run(Random random) {
        ReplicaLimits limits = new ReplicaLimits(1 + random.nextInt(30), 1 << 20, 100, 1 << 20);
        ReplicaWorld world = new ReplicaWorld(
                new SplittableRandom(random.nextLong()), 3, 0, 0, Tie.NOTHING, limits, PlantedFault.NONE);
        world.form(world.nodes);
        world.settle(2);
        world.form(world.nodes.subList(0, 2));
        for (int i = 0; i < 10; i++) world.nodes.get(0).submit(ReplicaWorld.SECOND);
        world.settle(2);
        List<DurableState> disks = world.nodes.stream().map(node -> node.disk).toList();
        world.form(world.nodes);
        world.nodes.get(1).submit(ReplicaWorld.SECOND);
        world.settle(2);

        int victim = random.nextInt(3);
        SimulatedReplica node = world.nodes.get(victim);
        ReplicaEngine engine = new ReplicaEngine(node.id, disks.get(victim), new Anything(), limits);
        List<ReplicaEffect> effects = new ArrayList<>();
        engine.step(0, new ReplicaInput.View(node.agreement.view(), List.copyOf(node.group)), effects::add);
        for (Sent sent : node.ring.order) {
            if (sent.message() == null) continue;
            byte[] bytes = ReplicaMessageCodec.encode(sent.message());
            int copies = random.nextInt(8) == 0 ? random.nextInt(4) : 1;
            for (int i = 0; i < copies; i++) {
                byte[] payload = random.nextInt(4) == 0 ? Mutation.of(bytes, random) : bytes;
                engine.step(0, new ReplicaInput.Message(sent.member(), payload), effects::add);
                engine.tick(0, effects::add);
                engine.step(0, new ReplicaInput.Written(), effects::add);
                assertThat(engine.status().store()).isNotEqualTo(DurableState.NO_STORE);
            }
        }
        return engine.malformedMessages();
    }

    /** Accepts all data. */
    private static final class Anything implements StateMachine {
        @Override
        public void apply(long position, LogEntry entry, long ticket) {}

        @Override
        public void left(Set<NodeId> nodes) {}

        @Override
        public long digest() {
            return 0;
        }

        @Override
        public Snapshot snapshot() {
            return maxBytes -> Optional.empty();
        }

        @Override
        public Restoration restore() {
            return new Restoration() {
                @Override
                public void add(byte[] piece) {}

                @Override
                public boolean finish() {
                    return true;
                }
            };
        }
    }
}
