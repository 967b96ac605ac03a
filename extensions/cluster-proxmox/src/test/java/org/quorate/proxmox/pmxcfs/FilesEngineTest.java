package org.quorate.proxmox.pmxcfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.proxmox.pmxcfs.Follower.SECOND;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.Group;
import org.quorate.GroupMember;
import org.quorate.NodeId;

/** When the engine leaves and returns, and what becomes of its changes, beside one daemon. */
class FilesEngineTest implements ModelDaemon.Host {
    private static final GroupMember DAEMON = new GroupMember(NodeId.of(1), 1);
    private static final GroupMember SELF = new GroupMember(NodeId.of(1000), 1);

    private final ModelDaemon daemon = new ModelDaemon(DAEMON, ModelDaemon.newTree(), this);
    private final Deque<Input.Delivered> ring = new ArrayDeque<>();
    private final List<Effect> effects = new ArrayList<>();
    private FilesEngine engine = new FilesEngine(1 << 26);
    private long now;

    @Override
    public void send(byte[] message) {
        ring.add(new Input.Delivered(DAEMON, message));
    }

    @Override
    public void leave(String why) {
        throw new AssertionError("the daemon leaves: " + why);
    }

    @Override
    public boolean isQuorate() {
        return true;
    }

    @Override
    public long seconds() {
        return 1;
    }

    private void accept(Input input) {
        engine.step(now, input, effect -> {
            effects.add(effect);
            if (effect instanceof Effect.Send own) ring.add(new Input.Delivered(SELF, own.bytes()));
        });
    }

    private void deliver(int messages) {
        for (int i = 0; i < messages && !ring.isEmpty(); i++) {
            Input.Delivered next = ring.remove();
            assertThat(next.bytes().length)
                    .isLessThanOrEqualTo(
                            Group.MAX_MESSAGE_BYTES + (next.sender().equals(SELF) ? 0 : 1 << 20));
            daemon.onMessage(next.sender(), next.bytes());
            accept(next);
        }
    }

    private void deliver() {
        deliver(Integer.MAX_VALUE);
    }

    private void someoneJoins() {
        daemon.onMembers(List.of(DAEMON, SELF), true);
        accept(new Input.Members(List.of(DAEMON, SELF), true));
    }

    private void join() {
        accept(new Input.Ring(true, true));
        accept(new Input.Wanted(true, ""));
        accept(new Input.Joining(SELF));
        someoneJoins();
        deliver();
    }

    private void atDaemon(Operation operation) {
        daemon.tree = TreeEdit.apply(daemon.tree, operation, 1, 1).tree();
    }

    private List<Result> results() {
        return effects.stream()
                .filter(Effect.Answer.class::isInstance)
                .map(each -> ((Effect.Answer) each).result())
                .toList();
    }

    @Test
    void theRestAfterAFaultDoublesUpToFiveMinutes() {
        List<Long> rests = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            join();
            accept(new Input.Delivered(DAEMON, new byte[3]));
            rests.add((engine.deadlineNanos() - now) / SECOND);
            now = engine.deadlineNanos();
        }
        join();
        now += 300 * SECOND;
        accept(new Input.Failed("later"));

        assertThat(rests).containsExactly(5L, 10L, 20L, 40L, 80L, 160L, 300L, 300L);
        assertThat(engine.deadlineNanos() - now).isEqualTo(5 * SECOND);
    }

    @Test
    void theLowestMemberLeavesAndReturnsOnlyBesideALowerNode() {
        join();
        accept(new Input.Members(List.of(SELF, new GroupMember(NodeId.of(2000), 1)), true));

        assertThat(effects).last().isInstanceOf(Effect.Leave.class);
        assertThat(engine.deadlineNanos()).isEqualTo(5 * SECOND);
        accept(new Input.Ring(true, false));
        assertThat(engine.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aChangeWithoutQuorumIsNotApplied() {
        join();
        accept(new Input.Submit(1, Operation.mkdir("a"), 1));
        accept(new Input.Ring(false, true));
        accept(new Input.Submit(2, Operation.mkdir("b"), 1));
        deliver();

        assertThat(results()).containsExactly(Result.READ_ONLY, Result.UNKNOWN);
        assertThat(engine.tree().find("a")).isNull();
        assertThat(engine.members()).isEmpty();
    }

    @Test
    void aChangeWithinTwoJoinsIsSentAgainAndAppliedOnce() {
        join();
        accept(new Input.Submit(1, Operation.mkdir("a"), 1));
        someoneJoins();
        deliver(1);
        accept(new Input.Submit(2, Operation.mkdir("a/b"), 1));
        someoneJoins();
        deliver();

        assertThat(results()).containsExactly(Result.DONE, Result.DONE);
        assertThat(Index.of(engine.tree())).isEqualTo(Index.of(daemon.tree));
    }

    @Test
    void aChangeWaitsTenSecondsForASynchronisation() {
        join();
        someoneJoins();
        accept(new Input.Submit(1, Operation.mkdir("a"), 1));

        assertThat(engine.deadlineNanos()).isEqualTo(10 * SECOND);
        engine.tick(10 * SECOND, effects::add);
        assertThat(results()).containsExactly(Result.READ_ONLY);
    }

    @Test
    void aTreeThatIsTooLargeMakesItLeave() {
        engine = new FilesEngine(2 << 20);
        for (String name : List.of("a", "b", "c")) {
            atDaemon(Operation.create(name));
            atDaemon(Operation.write(name, 0, new byte[900_000]));
        }

        join();

        assertThat(engine.problem()).get().asString().contains("-Xmx");
        assertThat(engine.tree().version()).isZero();
    }

    @Test
    void anIndexThatIsTooLongForOneMessageIsCut() {
        for (int directory = 0; directory < 270; directory++) {
            atDaemon(Operation.mkdir("d" + directory));
            for (int file = 0; file < 99; file++) atDaemon(Operation.create("d" + directory + "/" + file));
        }
        join();

        someoneJoins();
        deliver(3);
        assertThat(ring).hasSize(27_001 - Index.MAX_SENT_ENTRIES + 1);
        deliver();

        assertThat(engine.problem()).isEmpty();
    }

    @Test
    void aVerificationThatDiffersMakesItLeave() {
        join();
        atDaemon(Operation.mkdir("unseen"));

        daemon.requestVerification();
        deliver();

        assertThat(engine.problem()).get().asString().contains("differs");
    }
}
