package org.quorate.qa.measure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.quorate.interop.Await;
import org.quorate.interop.HostProcess;
import org.quorate.qa.interop.MinorityFault;
import org.quorate.qa.interop.MinorityFaultRunner;
import org.quorate.qa.measure.NetworkSide.Product;
import org.quorate.qa.measure.node.Event.Kind;

/** Measures one fault after the other on a side that keeps running. */
final class FaultTrials implements MinorityFaultRunner.Members {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration UNTIL_VOTE = Duration.ofMinutes(3);
    private static final Duration STAY = Duration.ofSeconds(10);
    /** How long the load must have run before a fault. */
    private static final Duration CALM = Duration.ofMillis(300);
    /** A node waits longer for its admission after each removal, until a minute has passed or it restarts. */
    private static final int MOST_REMOVALS = 2;

    private static final long FORGIVEN_NANOS = Duration.ofSeconds(70).toNanos();

    private record Removals(long count, long lastNanos) {}

    private final FaultSide side;
    private final MinorityFaultRunner runner;
    private final Map<Integer, Removals> removals = new HashMap<>();
    private int turn;

    // of the present trial
    private MinorityFault fault;
    private List<Integer> healthy;
    private Timeline timeline;
    private Map<String, Double> figures;

    FaultTrials(FaultSide side, Duration length) {
        this.side = side;
        runner = new MinorityFaultRunner(side.cluster, this, length);
    }

    /** Returns the figures by name; times are in seconds. Afterwards all nodes are whole. */
    Map<String, Double> measure(MinorityFault next) {
        fault = next;
        figures = new LinkedHashMap<>();
        List<Integer> cast = cast(side.awaitWhole());
        healthy = fault.healthy(cast);
        side.pace(cast, healthy, fault.hasLargeValues());
        timeline = new Timeline(side, healthy);
        runner.prepare(fault, cast);
        Await.pass(CALM);
        awaitWrites();

        List<Integer> notSick = new ArrayList<>(cast);
        notSick.removeAll(fault.sick(cast));
        timeline = new Timeline(side, notSick);
        OptionalLong back = runner.cause(fault, cast);
        long healed = System.nanoTime();
        side.pace(cast, healthy, fault.hasLargeValues());
        int unused = side.awaitWhole();
        long end = awaitWrites();
        timeline.update(notSick);

        figures.put("gap", gap(end));
        back.ifPresent(nanos -> figures.put(
                "back", (timeline.after(nanos, healthy, Kind.WRITE).findFirst().orElseThrow() - nanos) / 1e9));
        figures.put("whole", (end - healed) / 1e9);
        figures.put("rate", timeline.of(healthy, Kind.WRITE).count() * 1e9 / (end - timeline.beginNanos));
        if (side.product != Product.ETCD) countViewsAndLeases(notSick);
        side.pace(cast, cast, false);
        restartThoseWhoWouldWait(cast);
        return figures;
    }

    /** A restart hits the follower with the most removals, and any other fault the one with the fewest. */
    private List<Integer> cast(int leader) {
        List<Integer> cast = new ArrayList<>(side.hosts());
        cast.remove((Integer) leader);
        Collections.rotate(cast, turn++);
        cast.sort(Comparator.comparingLong(host -> fault.restartsFollower() ? -removals(host) : removals(host)));
        cast.add(0, leader);
        return cast;
    }

    private double gap(long endNanos) {
        double small = timeline.longestGapSeconds(healthy, Kind.WRITE, endNanos);
        if (!fault.hasLargeValues()) return small;
        figures.put("smallGap", small);
        return Math.max(small, timeline.longestGapSeconds(healthy, Kind.LARGE_WRITE, endNanos));
    }

    /** Where majorities overlap, a node that the chosen one has left out does not go on. */
    private void countViewsAndLeases(List<Integer> notSick) {
        List<Integer> goOn = notSick.stream()
                .filter(host -> healthy.contains(host) || timeline.removals(healthy, host) == 0)
                .toList();
        figures.put("leases", (double) timeline.of(goOn, Kind.LEASE_LOST).count());
        figures.put("views", (double) timeline.most(healthy, Kind.VIEW));
    }

    private long removals(int host) {
        Removals known = removals.get(host);
        return known == null || System.nanoTime() - known.lastNanos > FORGIVEN_NANOS ? 0 : known.count;
    }

    private void restartThoseWhoWouldWait(List<Integer> cast) {
        if (side.product != Product.QUORATE) return;
        for (int host : cast) {
            long more = timeline.removals(healthy, host);
            if (more > 0) removals.put(host, new Removals(removals(host) + more, System.nanoTime()));
            if (removals(host) <= MOST_REMOVALS) continue;
            runner.end(host, "TERM");
            start(host);
            side.pace(cast, cast, false);
            int unused = side.awaitWhole();
        }
    }

    /** Waits until the healthy nodes have written once more. Returns when that was. */
    private long awaitWrites() {
        long now = System.nanoTime();
        Kind kind = fault.hasLargeValues() ? Kind.LARGE_WRITE : Kind.WRITE;
        Await.until(LIMIT, side + " write", () -> side.cluster.report(20), () -> {
            timeline.update(healthy);
            return timeline.after(now, healthy, kind).findAny().isPresent();
        });
        return timeline.after(now, healthy, kind).findFirst().orElseThrow();
    }

    @Override
    public HostProcess process(int host) {
        return side.process(host);
    }

    @Override
    public void start(int host) {
        removals.remove(host);
        side.start(host, false);
    }

    @Override
    public void startAsNewcomer(int host) {
        if (side.product != Product.ETCD) MinorityFaultRunner.deleteReplica(side.cluster, host);
        removals.remove(host);
        side.start(host, fault == MinorityFault.NEWCOMER_STARVED);
    }

    @Override
    public long awaitRunning(int host) {
        return side.awaitRunning(host);
    }

    @Override
    public void awaitOthers(int host) {
        Await.pass(CALM); // answers may still be on their way
        long unused = awaitWrites();
    }

    @Override
    public void watchNewcomer(int host) {
        long start = System.nanoTime();
        while (!side.votes(host, healthy.get(0))) {
            if (System.nanoTime() - start > UNTIL_VOTE.toNanos()) {
                figures.put("stays", 0.0);
                return;
            }
            Await.pass(CALM);
        }
        figures.put("votes", (System.nanoTime() - start) / 1e9);
        timeline.update(healthy);
        long before = timeline.removals(healthy, host);
        Await.pass(STAY);
        timeline.update(healthy);
        figures.put("stays", timeline.removals(healthy, host) == before ? 1.0 : 0.0);
    }
}
