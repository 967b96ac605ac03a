package org.quorate.core.store.lease;

import static org.quorate.core.store.lease.LeaseWorld.MILLI;
import static org.quorate.core.store.lease.LeaseWorld.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.quorate.core.sim.ScriptedCluster;
import org.quorate.sim.LinkQuality;

/**
 * One random history in which a minority of 3 to 9 nodes is sick. The promise: the healthy nodes go on, none of their
 * writes takes longer than k/2 + 0.7 s, none of their holders has to stop, and there are few views. After healing, all
 * nodes return within the longest wait.
 */
final class SickMinority {
    /** What is wrong. Unless the name says which, the sick node is the sequencer in half of the histories. */
    enum Sickness {
        PAUSED_SEQUENCER,
        PAUSED_FOLLOWER,
        /** Below k/2 on the sequencer or with large values, below k on a follower. There must be no view. */
        SHORT_PAUSE,
        /** All nodes at once. There must be no view. */
        COMMON_PAUSE,
        STUTTER,
        /** Slow, but never silent. The node must stay. */
        THROTTLED,
        DEAF,
        MUTE,
        ISOLATED,
        KILLED,
        /** Any one-way cuts that leave a fully connected majority. */
        CUTS,
        BRIDGE,
        SLOW_DISK_AND_RESTART,
        SLOW_DISK_AND_CUT,
        /** The node must get in, and stay. */
        THROTTLED_NEWCOMER,
        STUTTERING_NEWCOMER,
        /** Two faults of two nodes, among five or more. Each may cost its time. */
        TWO_FAULTS
    }

    private static final int[] SIZES = {3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 5, 6, 7, 9};
    private static final List<Sickness> SINGLE = List.of(
            Sickness.PAUSED_SEQUENCER,
            Sickness.STUTTER,
            Sickness.THROTTLED,
            Sickness.DEAF,
            Sickness.MUTE,
            Sickness.KILLED);

    final SickWorld sick;
    final Sickness sickness;
    long longestWriteNanos;

    private final LeaseWorld world;
    private final RandomGenerator random;
    private final long k;
    private final boolean isLossy;
    /** The nodes for which nothing is promised. */
    private final Set<Integer> excused = new TreeSet<>();

    private long allowedNanos;
    private int allowedViews = 3;
    private long faultNanos;

    /** Draws the history of a seed. Successive seeds take the sicknesses in turn. */
    SickMinority(long seed) {
        this(seed, Sickness.values()[(int) (seed % Sickness.values().length)]);
    }

    SickMinority(long seed, Sickness sickness) {
        this(seed, sickness, Set.of());
    }

    /** Draws a history in which these nodes lack the rules of health. */
    SickMinority(long seed, Sickness sickness, Set<Integer> withoutRules) {
        this.sickness = sickness;
        RandomGenerator draw = new SplittableRandom(seed);
        int nodes = Math.max(SIZES[draw.nextInt(SIZES.length)], sickness == Sickness.TWO_FAULTS ? 5 : 3);
        if (nodes == 9) nodes -= draw.nextInt(2);
        ScriptedCluster.Setup setup = new ScriptedCluster.Setup(draw.nextInt(4) == 0, withoutRules);
        long delay = 100_000 + draw.nextLong(MILLI);
        isLossy = draw.nextInt(4) == 0;
        // most rings are nearly idle, so that a fault finds the token held
        boolean isBusy = draw.nextInt(8) == 0;
        sick = new SickWorld(
                seed, (isBusy ? SickWorld.config(nodes) : SickWorld.configWithEarlyHold(nodes)).build(), setup);
        if (!isBusy) sick.writeGapNanos = 500 * MILLI;
        world = sick.world;
        random = sick.random;
        k = sick.tokenNanos;
        allowedNanos = k / 2 + 700 * MILLI;
        faultNanos = 4 * k;
        world.network.quality(LinkQuality.LAN.withDelay(delay, delay / 4).withLoss(isLossy ? 10 : 0));
    }

    SickMinority run() {
        sick.form();
        sick.begin();
        strike();
        if (oneIn(2)) sick.others(excused.toArray(Integer[]::new)).forEach(sick::writeNow);
        world.run(faultNanos);
        check(sick.views.size() <= allowedViews, sick.views.size() + " views");
        if (sickness == Sickness.THROTTLED_NEWCOMER) check(world.cluster.isTogether(), "the newcomer is not in");
        sick.heal();
        world.await("all nodes return", 12 * k + 4 * SECOND, world.cluster::isTogether);
        world.run(SECOND);
        checkHealthy();
        return this;
    }

    private void checkHealthy() {
        if (sickness == Sickness.CUTS || sickness == Sickness.BRIDGE) {
            excused.addAll(sick.removed);
            check(2 * excused.size() < world.nodes.size(), "no majority has gone on");
        }
        List<Integer> healthy = sick.others(excused.toArray(Integer[]::new));
        longestWriteNanos = sick.longestWriteNanos(healthy);
        check(longestWriteNanos <= allowedNanos, "a write took " + longestWriteNanos / MILLI + " ms");
        for (int node : healthy) {
            check(!sick.stopped.contains(node), "the holder on node " + node + " had to stop");
            check(!sick.removed.contains(node), "node " + node + " was removed");
        }
    }

    private void check(boolean isKept, String what) {
        if (!isKept)
            throw world.simulation.failure(
                    sickness + " of " + excused + " among " + world.nodes.size() + ": " + what, null);
    }

    private void strike() {
        int node = sickness == Sickness.PAUSED_SEQUENCER || (sickness != Sickness.PAUSED_FOLLOWER && oneIn(2))
                ? sick.sequencer()
                : sick.follower();
        switch (sickness) {
            case PAUSED_FOLLOWER -> {
                if (!drawsLargeValues()) allowedNanos = 500 * MILLI;
                strike(Sickness.PAUSED_SEQUENCER, node);
            }
            case SHORT_PAUSE -> pauseBriefly(node);
            case COMMON_PAUSE -> pauseAll();
            case CUTS -> cutAtRandom();
            case BRIDGE -> bridge(node);
            case SLOW_DISK_AND_RESTART, SLOW_DISK_AND_CUT -> slowDiskAndAbsence(node);
            case THROTTLED_NEWCOMER, STUTTERING_NEWCOMER -> newcomer(node);
            case TWO_FAULTS -> twoFaults(node);
            default -> {
                if (sickness == Sickness.STUTTER) drawsLargeValues();
                if (sickness == Sickness.KILLED) allowedNanos = SECOND;
                if (sickness == Sickness.THROTTLED) allowedViews = 0;
                strike(sickness, node);
            }
        }
    }

    private void strike(Sickness single, int node) {
        excused.add(node);
        switch (single) {
            case PAUSED_SEQUENCER -> sick.pause(node);
            case STUTTER -> stutter(node);
            case THROTTLED -> sick.throttle(node);
            case KILLED -> sick.kill(node);
            default -> {
                for (int other : sick.others(node)) {
                    if (single != Sickness.MUTE) sick.cut(other, node);
                    if (single != Sickness.DEAF) sick.cut(node, other);
                }
            }
        }
    }

    private boolean drawsLargeValues() {
        if (!oneIn(3)) return false;
        sick.valueBytes = 70_000;
        // such a value has 48 datagrams, so each receiver loses it in two of five attempts, also in a healthy ring
        if (isLossy) allowedNanos += 500 * MILLI;
        return true;
    }

    /** The waits double, so even a node that is admitted and removed in turns causes few views. */
    private void stutter(int node) {
        long run = 1 + random.nextLong(oneIn(2) ? 100 * MILLI : k);
        long stop = 1 + random.nextLong(oneIn(2) ? k / 2 : 3 * k);
        sick.stutter(node, () -> run / 2 + random.nextLong(run), () -> stop / 2 + random.nextLong(stop));
        faultNanos = 7 * k;
        allowedViews += 7;
    }

    private void pauseBriefly(int node) {
        long limit = drawsLargeValues() || node == sick.sequencer() ? k / 2 : k;
        // an idle ring repeats a lost token after k/4, and nobody can tell that time from a pause that follows
        if (isLossy) limit -= k / 4;
        excused.add(node);
        sick.pause(node);
        world.run(limit - random.nextLong(limit / 4));
        sick.heal();
        allowedViews = 0;
        faultNanos = k;
    }

    private void pauseAll() {
        world.nodes.forEach(sick::pause);
        world.run(random.nextLong(5 * SECOND));
        sick.heal();
        sick.countWritesFromNow();
        allowedViews = 0;
        faultNanos = k;
    }

    private void cutAtRandom() {
        List<Integer> spared = new ArrayList<>(world.nodes);
        while (spared.size() > world.nodes.size() / 2 + 1) spared.remove(random.nextInt(spared.size()));
        int percent = 5 + random.nextInt(60);
        for (int from : world.nodes)
            for (int to : sick.others(from))
                if (!spared.containsAll(List.of(from, to)) && random.nextInt(100) < percent) sick.cut(from, to);
    }

    /** Two halves that reach each other only through one node. */
    private void bridge(int bridge) {
        List<Integer> left = sick.others(bridge);
        List<Integer> right = new ArrayList<>();
        while (right.size() < left.size()) right.add(left.remove(random.nextInt(left.size())));
        for (int one : left)
            for (int other : right) {
                sick.cut(one, other);
                sick.cut(other, one);
            }
    }

    /** Among three or four nodes, there is no healthy majority until the absent one is back. */
    private void slowDiskAndAbsence(int slow) {
        int absent = sick.follower(slow);
        excused.add(slow);
        sick.slowDisk(slow, 4 * SECOND);
        world.run(random.nextLong(2 * SECOND));
        Runnable back;
        if (sickness == Sickness.SLOW_DISK_AND_CUT) {
            back = world.isolate(absent);
        } else {
            sick.kill(absent);
            back = () -> world.cluster.restart(absent);
        }
        world.run(3 * SECOND);
        back.run();
        allowedViews = 5;
        if (world.nodes.size() < 5) sick.countWritesFromNow();
        excused.add(absent);
    }

    private void newcomer(int node) {
        sick.kill(node);
        world.run(2 * SECOND);
        sick.heal();
        sick.begin();
        allowedViews = 1;
        strike(sickness == Sickness.THROTTLED_NEWCOMER ? Sickness.THROTTLED : Sickness.STUTTER, node);
    }

    private void twoFaults(int first) {
        int second = sick.follower(first);
        allowedNanos *= 2;
        allowedViews = 5;
        strike(SINGLE.get(random.nextInt(SINGLE.size())), first);
        world.run(random.nextLong(k));
        strike(SINGLE.get(random.nextInt(SINGLE.size())), second);
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }
}
