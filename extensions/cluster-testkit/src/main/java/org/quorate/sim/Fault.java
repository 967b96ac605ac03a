package org.quorate.sim;

import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** A fault at a certain time; see {@link FaultPlan}. */
public sealed interface Fault {
    /** Returns when it begins. */
    long atNanos();

    /** Returns how long it lasts. */
    long nanos();

    /** Cuts {@code side} off from the other nodes in both directions. */
    record Partition(long atNanos, long nanos, SortedSet<Integer> side) implements Fault {
        /** Copies the set. */
        public Partition {
            side = Collections.unmodifiableSortedSet(new TreeSet<>(side));
        }

        /** Creates a partition from any set. */
        public Partition(long atNanos, long nanos, Set<Integer> side) {
            this(atNanos, nanos, new TreeSet<>(side));
        }
    }

    /** {@code to} does not receive messages of {@code from} on any path. */
    record OneWayCut(long atNanos, long nanos, int from, int to) implements Fault {}

    /** Cuts one path between two nodes in both directions. */
    record DeadLink(long atNanos, long nanos, int a, int b, int path) implements Fault {}

    /** Gives one path another quality between all nodes. */
    record BadLink(long atNanos, long nanos, int path, LinkQuality quality) implements Fault {}

    /** Suspends a node's process. */
    record Freeze(long atNanos, long nanos, int node) implements Fault {}

    /** Kills a node's process, and restarts it at the end. */
    record Crash(long atNanos, long nanos, int node) implements Fault {}

    /** Makes each write of a node's disk take {@code writeNanos}. */
    record SlowStore(long atNanos, long nanos, int node, long writeNanos) implements Fault {}

    /** Replays recorded datagrams every {@code gapNanos}, even after all other faults have ended. */
    record Replay(long atNanos, long nanos, long gapNanos) implements Fault {}

    /** Gives the whole network another quality. */
    record Weather(long atNanos, long nanos, LinkQuality quality) implements Fault {}
}
