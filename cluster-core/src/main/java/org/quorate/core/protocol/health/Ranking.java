package org.quorate.core.protocol.health;

import org.quorate.core.protocol.wire.HealthReport;

/**
 * Finds the best fully connected set that contains this node. In order, a set is better if it has:
 *
 * <ol>
 *   <li>a majority of the votes, and then of the store's voters;
 *   <li>only fit nodes, and a majority with fast disks. If no set has that, nobody is kept out;
 *   <li>more incumbents. They precede the size, or two returning nodes could displace a healthy one;
 *   <li>more incumbents that are not late;
 *   <li>the sequencer;
 *   <li>more nodes, and then lower ids.
 * </ol>
 *
 * @param incumbents the members of the newest ring with a majority
 * @param unfit the nodes that wait for admission, or cannot reserve ring sequences
 * @param slow the nodes with slow disks
 */
record Ranking(Roster roster, HealthReport.Store store, long incumbents, long late, long unfit, long slow) {
    /** The search is exponential in the broken pairs. After so many steps it keeps the best set so far. */
    private static final int MAX_STEPS = 2000;

    /** Returns whether {@code set} has a majority of the votes and of the store's voters, all with fast disks. */
    boolean canWork(long set) {
        return roster.isMajority(set & ~slow) && hasVoters(set & ~slow);
    }

    private boolean hasVoters(long set) {
        return store.voterCount() == 0 || 2 * Long.bitCount(set & store.voters()) > store.voterCount();
    }

    long score(long set) {
        boolean isMajority = roster.isMajority(set);
        long score = isMajority ? 1 : 0;
        score = score << 1 | (isMajority && hasVoters(set) ? 1 : 0);
        score = score << 1 | ((set & unfit) == 0 && canWork(set) ? 1 : 0);
        score = score << 8 | Long.bitCount(set & incumbents);
        score = score << 8 | Long.bitCount(set & incumbents & ~late);
        score = score << 1 | ((set & roster.setOf(store.sequencer())) != 0 ? 1 : 0);
        return score << 8 | Long.bitCount(set);
    }

    /** Returns whether {@code set} precedes {@code other}. */
    static boolean isBetter(long set, long score, long other, long otherScore) {
        return score != otherScore ? score > otherScore : (set & Long.lowestOneBit(set ^ other)) != 0;
    }

    /**
     * Returns the best set.
     *
     * @param pool the nodes that this one hears, and itself
     * @param broken for each place, the nodes that the node there cannot share a ring with. Symmetric
     */
    long best(long pool, long[] broken) {
        Search search = new Search(broken);
        // Without unfit nodes a score only falls as the set shrinks, which lets the search stop early.
        if ((unfit & roster.self) == 0) search.from(pool & ~unfit);
        if ((unfit & pool) != 0) search.from(pool);
        return search.best;
    }

    private final class Search {
        private final long[] broken;
        private long best = roster.self;
        private long bestScore = score(best);
        private int steps;

        Search(long[] broken) {
            this.broken = broken;
        }

        void from(long pool) {
            steps = 0;
            narrow(pool & ~broken[Long.numberOfTrailingZeros(roster.self)]);
        }

        /** Leaves out the node with the most broken pairs, or else keeps it and leaves out the other ends. */
        private void narrow(long set) {
            long score = score(set);
            if (++steps > MAX_STEPS || !isBetter(set, score, best, bestScore)) return;
            int worst = -1;
            int most = 0;
            for (long rest = set; rest != 0; rest &= rest - 1) {
                int place = Long.numberOfTrailingZeros(rest);
                int pairs = Long.bitCount(broken[place] & set);
                if (pairs > most) {
                    most = pairs;
                    worst = place;
                }
            }
            if (worst < 0) {
                best = set;
                bestScore = score;
                return;
            }
            narrow(set & ~(1L << worst));
            narrow(set & ~broken[worst]);
        }
    }
}
