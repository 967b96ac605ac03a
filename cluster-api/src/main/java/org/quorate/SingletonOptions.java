package org.quorate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.quorate.internal.StorePath;

/**
 * Where and how a service runs. Immutable: start with {@link #DEFAULT}; each method with a parameter returns a copy.
 * Among the nodes that these options allow and prefer, the one with the fewest services is chosen, then the lowest id.
 */
public final class SingletonOptions {
    /** Any node, no fail-back, one restart, and {@link LockOptions#DEFAULT}. */
    public static final SingletonOptions DEFAULT = new SingletonOptions(
            new Placement(List.of(), false, false, List.of(), List.of()), 0, 1, LockOptions.DEFAULT);

    /**
     * The options that have to be the same on all nodes. They contain at most {@link #MAX_NAMES} names.
     *
     * @param preferred see {@link SingletonOptions#prefer}
     * @param onlyPreferred see {@link SingletonOptions#onlyPreferred}
     * @param failBack see {@link SingletonOptions#failBack}
     * @param apartFrom see {@link SingletonOptions#apartFrom}
     * @param togetherWith see {@link SingletonOptions#togetherWith}
     */
    public record Placement(
            List<List<String>> preferred,
            boolean onlyPreferred,
            boolean failBack,
            List<String> apartFrom,
            List<String> togetherWith) {
        /** Maximum number of names of nodes and services. */
        public static final int MAX_NAMES = 256;

        /** Takes sorted copies, and rejects contradictions. */
        public Placement {
            preferred = preferred.stream().map(Placement::sorted).toList();
            apartFrom = sorted(apartFrom);
            togetherWith = sorted(togetherWith);
            if (preferred.contains(List.of())) throw new IllegalArgumentException("prefer needs at least one node");
            if (preferred.isEmpty() && (onlyPreferred || failBack))
                throw new IllegalArgumentException(
                        "onlyPreferred and failBack need preferred nodes; call prefer first");
            if (!Collections.disjoint(apartFrom, togetherWith))
                throw new IllegalArgumentException(
                        "a service cannot run apart from " + apartFrom + " and together with " + togetherWith);
            int names = preferred.stream().mapToInt(List::size).sum() + apartFrom.size() + togetherWith.size();
            if (names > MAX_NAMES)
                throw new IllegalArgumentException("the options have " + names + " names; the maximum is " + MAX_NAMES);
        }

        private static List<String> sorted(List<String> names) {
            return names.stream().map(StorePath::entry).distinct().sorted().toList();
        }
    }

    private final Placement placement;
    private final int revision;
    private final int restarts;
    private final LockOptions lock;

    private SingletonOptions(Placement placement, int revision, int restarts, LockOptions lock) {
        this.placement = placement;
        this.revision = revision;
        this.restarts = restarts;
        this.lock = Objects.requireNonNull(lock);
    }

    private SingletonOptions with(Placement changed) {
        return new SingletonOptions(changed, revision, restarts, lock);
    }

    /** Adds a group of equally preferred nodes, by name. Earlier groups are better; all other nodes come last. */
    public SingletonOptions prefer(String... nodes) {
        List<List<String>> groups = new ArrayList<>(placement.preferred);
        groups.add(List.of(nodes));
        return with(new Placement(
                groups, placement.onlyPreferred, placement.failBack, placement.apartFrom, placement.togetherWith));
    }

    /** Sets whether the service runs on preferred nodes only. */
    public SingletonOptions onlyPreferred(boolean on) {
        return with(new Placement(
                placement.preferred, on, placement.failBack, placement.apartFrom, placement.togetherWith));
    }

    /** Sets whether the service moves when a node of a better group has been available for 60 seconds. */
    public SingletonOptions failBack(boolean on) {
        return with(new Placement(
                placement.preferred, placement.onlyPreferred, on, placement.apartFrom, placement.togetherWith));
    }

    /** Sets the services with which this one never shares a node. It is enough that one of two names the other. */
    public SingletonOptions apartFrom(String... services) {
        return with(new Placement(
                placement.preferred,
                placement.onlyPreferred,
                placement.failBack,
                List.of(services),
                placement.togetherWith));
    }

    /** Sets the services with which this one runs and moves. It is enough that one of two names the other. */
    public SingletonOptions togetherWith(String... services) {
        return with(new Placement(
                placement.preferred,
                placement.onlyPreferred,
                placement.failBack,
                placement.apartFrom,
                List.of(services)));
    }

    /** Returns the options that have to be the same on all nodes. */
    public Placement placement() {
        return placement;
    }

    /** Sets the revision of the placement options; default 0. Raise it when they change: the highest one counts. */
    public SingletonOptions revision(int number) {
        return new SingletonOptions(placement, number, restarts, lock);
    }

    /** Returns the revision of the placement options. */
    public int revision() {
        return revision;
    }

    /**
     * Sets how often a failed service is started again on the same node, after 1, 2, 4, and at most 64 seconds. After
     * that it moves, and avoids the node for ten minutes. Ten minutes without a failure reset the count.
     */
    public SingletonOptions restarts(int times) {
        if (times < 0) throw new IllegalArgumentException("restarts is " + times + " but must be 0 or more");
        return new SingletonOptions(placement, revision, times, lock);
    }

    /** Returns how often a failed service is started again on the same node. */
    public int restarts() {
        return restarts;
    }

    /** Sets the options of the service's lease. */
    public SingletonOptions lock(LockOptions options) {
        return new SingletonOptions(placement, revision, restarts, options);
    }

    /** Returns the options of the service's lease. */
    public LockOptions lock() {
        return lock;
    }
}
