package org.quorate.quorum.qnetd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.quorum.qdevice.wire.Algorithm;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.quorum.qdevice.wire.Option;
import org.quorate.quorum.qdevice.wire.TieBreaker;
import org.quorate.quorum.qdevice.wire.Vote;
import org.quorate.spi.ArbiterProvider.Limits;

/** A node that is cut off casts its vote for up to two heartbeats, so no other partition gets it in that time. */
class AbsentVotersTest {
    private static final long HEARTBEAT_MILLIS = 120_000;
    private static final long WAIT_MILLIS = HEARTBEAT_MILLIS * 9 / 4;
    private static final List<List<Integer>> APART = List.of(List.of(1), List.of(2));

    private SimulatedArbiter arbiter = new SimulatedArbiter();

    private FakeCluster cluster(String name, Algorithm algorithm, int size, Integer... present) {
        FakeCluster.Setup setup = new FakeCluster.Setup(size, algorithm, TieBreaker.LOWEST, true, Map.of());
        return new FakeCluster(arbiter::connect, name, setup, List.of(present));
    }

    private FakeCluster afterRestart(Algorithm algorithm, int size, Integer... present) {
        arbiter = new SimulatedArbiter(Limits.DEFAULT, 0);
        return cluster("c", algorithm, size, present);
    }

    /** Returns two nodes that are apart. Node 1 has the vote. */
    private FakeCluster apart(String name, Algorithm algorithm) {
        FakeCluster cluster = cluster(name, algorithm, 2, 1);
        cluster.connect(2, 8, List.of(2));
        assertThat(cluster.holders).containsExactly(1);
        return cluster;
    }

    private static void reset(FakeCluster cluster, int id) {
        ((SimulatedArbiter.Client) cluster.lines.remove(id)).reset();
        cluster.holders.remove(id);
        cluster.settle();
    }

    private void assertVoteComesAfterTheWait(FakeCluster cluster) {
        for (long millis : new long[] {HEARTBEAT_MILLIS, 2 * HEARTBEAT_MILLIS, WAIT_MILLIS - 1}) {
            arbiter.advanceToMillis(millis);
            for (int id : cluster.lines.keySet()) cluster.send(id, Requests.of(MessageType.ECHO_REQUEST));
            assertThat(cluster.holders).as("after %s ms", millis).isEmpty();
        }
        arbiter.advanceToMillis(WAIT_MILLIS);
        cluster.settle();
        assertThat(cluster.holders).isEqualTo(cluster.lines.keySet());
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void aHalfWaitsAfterARestart(Algorithm algorithm) {
        assertVoteComesAfterTheWait(afterRestart(algorithm, 2, 2));
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void oneAbsentNodeOfTheOtherHalfIsEnough(Algorithm algorithm) {
        FakeCluster cluster = afterRestart(algorithm, 4, 1, 2);
        cluster.connect(3, 8, List.of(3, 4));
        cluster.disconnect(3);
        assertVoteComesAfterTheWait(cluster);
    }

    @Test
    void withLmsEvenAMajorityWaitsBecauseOneNodeAloneCanHaveTheVote() {
        assertVoteComesAfterTheWait(afterRestart(Algorithm.LMS, 3, 1, 2));
    }

    @ParameterizedTest
    @CsvSource({"FFSPLIT, 2", "FFSPLIT, 3", "LMS, 2"})
    void aRingWithoutARivalDoesNotWait(Algorithm algorithm, int size) {
        assertThat(afterRestart(algorithm, size, 1, 2).holders).containsExactly(1, 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void theWaitEndsWhenTheOtherHalfConnects(Algorithm algorithm) {
        FakeCluster cluster = afterRestart(algorithm, 2, 1);
        cluster.connect(2, 8, List.of(2));
        arbiter.advanceToMillis(HEARTBEAT_MILLIS / 4);
        cluster.settle();
        assertThat(cluster.holders).containsExactly(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void aNodeThatFailsSoonAfterTheSetupDelaysNothing(Algorithm algorithm) {
        FakeCluster cluster = afterRestart(algorithm, 2, 1, 2);
        reset(cluster, 1);
        cluster.holders.clear();
        cluster.report(2, 8, List.of(2));
        assertThat(cluster.holders).containsExactly(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void aWaitingNodeIsToldSoThatItsRingNeedNotWaitToo(Algorithm algorithm) {
        FakeCluster cluster = afterRestart(algorithm, 2);
        cluster.connect(2, 8, List.of(2));
        assertThat(cluster.take().get(2))
                .extracting(each -> each.find(Option.VOTE))
                .contains(Vote.NACK);
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void theLoserWaitsAfterTheWinnersConnectionIsReset(Algorithm algorithm) {
        FakeCluster cluster = apart("c", algorithm);
        reset(cluster, 1);
        cluster.report(2, 8, List.of(2));
        assertVoteComesAfterTheWait(cluster);
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void aResetIsRememberedWhileNobodyIsConnected(Algorithm algorithm) {
        reset(cluster("c", algorithm, 2, 1), 1);
        assertThat(arbiter.engine.clusters()).isEmpty();
        assertVoteComesAfterTheWait(cluster("c", algorithm, 2, 2));
    }

    @Test
    void resetsBeyondTheLimitCountLikeARestart() {
        arbiter = new SimulatedArbiter(new Limits(1, 2, 4));
        for (String name : List.of("a", "b")) {
            FakeCluster cluster = cluster(name, Algorithm.FFSPLIT, 2, 1, 2);
            cluster.split(8, APART);
            cluster.disconnect(2);
            reset(cluster, 1);
        }
        assertVoteComesAfterTheWait(cluster("a", Algorithm.FFSPLIT, 2, 2));
    }

    @Test
    void withLmsASilentWinnerKeepsTheVoteAsLong() {
        FakeCluster cluster = apart("c", Algorithm.LMS);
        cluster.lines.remove(1);
        cluster.holders.clear();
        arbiter.advanceToMillis(HEARTBEAT_MILLIS);
        cluster.send(2, Requests.of(MessageType.ECHO_REQUEST));
        arbiter.advanceToMillis(HEARTBEAT_MILLIS * 3 / 2);
        cluster.report(2, 8, List.of(2));
        arbiter.advanceToMillis(WAIT_MILLIS - 1);
        cluster.send(2, Requests.of(MessageType.ECHO_REQUEST));
        assertThat(cluster.holders).isEmpty();
        arbiter.advanceToMillis(WAIT_MILLIS);
        cluster.settle();
        assertThat(cluster.holders).containsExactly(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void aWinnerThatClosesItsConnectionHasGivenUpTheVote(Algorithm algorithm) {
        FakeCluster cluster = apart("c", algorithm);
        cluster.disconnect(1);
        cluster.report(2, 8, List.of(2));
        assertThat(cluster.holders).containsExactly(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"FFSPLIT", "LMS"})
    void aWinnerThatReturnsAfterAResetNeedNotWait(Algorithm algorithm) {
        FakeCluster cluster = apart("c", algorithm);
        reset(cluster, 1);
        cluster.connect(1, 4, List.of(1));
        assertThat(cluster.holders).containsExactly(1);
    }
}
