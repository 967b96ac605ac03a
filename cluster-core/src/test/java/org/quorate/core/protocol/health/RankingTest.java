package org.quorate.core.protocol.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.quorate.ClusterConfig;
import org.quorate.NodeConfig;
import org.quorate.core.protocol.wire.HealthReport;

/** Node 1 finds the best fully connected set, and the rules apply only where a strict majority decides. */
class RankingTest {
    private static final HealthReport.Store NO_STORE = HealthReport.Store.NONE;

    private static ClusterConfig.Builder config(int nodes) {
        ClusterConfig.Builder config = ClusterConfig.builder("ranking");
        for (int id = 1; id <= nodes; id++) config.node(NodeConfig.of(id, "n" + id, "10.0.0." + id));
        return config;
    }

    private static Roster roster(int nodes) {
        return new Roster(1, config(nodes).build());
    }

    /** Returns the broken pairs of the nodes a, b, a, b and so on. */
    private static long[] broken(int nodes, int... pairs) {
        long[] broken = new long[nodes];
        for (int i = 0; i < pairs.length; i += 2) {
            broken[pairs[i] - 1] |= 1L << (pairs[i + 1] - 1);
            broken[pairs[i + 1] - 1] |= 1L << (pairs[i] - 1);
        }
        return broken;
    }

    @Test
    void twoReturningNodesDoNotDisplaceAnIncumbent() {
        Ranking ranking = new Ranking(roster(5), NO_STORE, 0b00111, 0, 0, 0);
        assertThat(ranking.best(0b11111, broken(5, 3, 4, 3, 5))).isEqualTo(0b00111);
    }

    @Test
    void theSequencerPrecedesLowerIds() {
        Ranking ranking = new Ranking(roster(3), new HealthReport.Store(0b111, 3, 3), 0b111, 0, 0, 0);
        assertThat(ranking.best(0b111, broken(3, 2, 3))).isEqualTo(0b101);
    }

    @Test
    void theVotersOfTheStorePrecedeTheSequencer() {
        Ranking ranking = new Ranking(roster(3), new HealthReport.Store(0b011, 2, 3), 0b111, 0, 0, 0);
        assertThat(ranking.best(0b111, broken(3, 2, 3))).isEqualTo(0b011);
    }

    @Test
    void aNodeWaitsOnlyWhileTheFastDisksAreAMajority() {
        assertThat(new Ranking(roster(3), NO_STORE, 0b011, 0, 0b100, 0).best(0b111, broken(3)))
                .isEqualTo(0b011);
        assertThat(new Ranking(roster(3), NO_STORE, 0b011, 0, 0b100, 0b010).best(0b111, broken(3)))
                .isEqualTo(0b111);
    }

    @Test
    void findsWhatTryingAllSetsFinds() {
        Roster roster = roster(9);
        for (long seed = 1; seed <= 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long[] broken = randomPairs(random, 9, random.nextInt(15));
            long rare = random.nextLong(512) & random.nextLong(256);
            Ranking ranking = new Ranking(
                    roster, NO_STORE, random.nextLong(512), random.nextLong(512), rare & random.nextLong(512), rare);
            long best = 1;
            for (long set = 1; set < 512; set += 2)
                if (isConnected(set, broken) && Ranking.isBetter(set, ranking.score(set), best, ranking.score(best)))
                    best = set;
            assertThat(ranking.best(511, broken)).as("seed %d", seed).isEqualTo(best);
        }
    }

    @Test
    void endsWithAConnectedSetAmongManyBrokenPairs() {
        long[] broken = randomPairs(new SplittableRandom(1), 64, 120);
        long best = new Ranking(roster(64), NO_STORE, -1, 0, 0, 0).best(-1, broken);
        assertThat(isConnected(best, broken)).isTrue();
        assertThat(Long.bitCount(best)).isGreaterThan(20);
    }

    @Test
    void theRulesNeedAStrictMajorityOfTheNodesOwnVotes() {
        assertThat(roster(3).hasRules).isTrue();
        assertThat(roster(2).hasRules).isFalse();
        assertThat(roster(65).hasRules).isFalse();
        assertThat(new Roster(1, config(4).quorumOption("device.model", "net").build()).hasRules)
                .isFalse();
    }

    private static long[] randomPairs(SplittableRandom random, int nodes, int count) {
        int[] pairs = new int[2 * count];
        for (int i = 0; i < pairs.length; i += 2) {
            pairs[i] = 1 + random.nextInt(nodes - 1);
            pairs[i + 1] = random.nextInt(pairs[i] + 1, nodes + 1);
        }
        return broken(nodes, pairs);
    }

    private static boolean isConnected(long set, long[] broken) {
        for (int place = 0; place < broken.length; place++)
            if ((set >>> place & 1) != 0 && (broken[place] & set) != 0) return false;
        return true;
    }
}
