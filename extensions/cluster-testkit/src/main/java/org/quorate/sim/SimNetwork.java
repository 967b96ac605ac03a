package org.quorate.sim;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A network in a {@link Simulation}, with numbered nodes and {@code paths} numbered paths between each two of them.
 * Every direction of every path has a {@link LinkQuality} and can be cut. A node's messages to itself are slightly
 * delayed but never affected by faults. Messages sent before a cut still arrive. Messages for a node that is not
 * attached are lost.
 */
public final class SimNetwork {
    /** Maximum size of a message in bytes. */
    public static final int MAX_MESSAGE_BYTES = 65_536;

    private static final long TO_SELF_NANOS = 20_000;

    /** Receives the messages for a node. */
    @FunctionalInterface
    public interface Receiver {
        /**
         * Receives a message, which must not be modified, because the trace keeps it. {@code damaged} if bits were
         * flipped.
         */
        void received(int from, int path, byte[] message, boolean damaged);
    }

    /**
     * Counters of the network.
     *
     * @param sent messages that were sent
     * @param arrived messages that were delivered, including duplicates
     * @param lost messages that were lost at random
     * @param duplicated messages that were duplicated
     * @param reordered messages that were delayed behind others
     * @param corrupted messages with flipped bits
     * @param cut messages lost because of a cut
     * @param unattached messages for nodes that were not attached
     */
    public record Counts(
            long sent,
            long arrived,
            long lost,
            long duplicated,
            long reordered,
            long corrupted,
            long cut,
            long unattached) {}

    private record Way(int from, int to, int path) implements Comparable<Way> {
        @Override
        public int compareTo(Way other) {
            if (from != other.from) return Integer.compare(from, other.from);
            return to != other.to ? Integer.compare(to, other.to) : Integer.compare(path, other.path);
        }
    }

    private final Simulation simulation;
    private final RandomGenerator random;
    private final int paths;
    private @Nullable Eavesdropper eavesdropper;
    private final Map<Integer, Receiver> receivers = new TreeMap<>();
    private final Map<Integer, Long> detachedAt = new TreeMap<>();
    private final Map<Way, LinkQuality> qualities = new TreeMap<>();
    private final Map<Way, Integer> cuts = new TreeMap<>();
    private final Map<Way, Long> lastArrival = new TreeMap<>();
    private LinkQuality quality = LinkQuality.LAN;
    private long epoch;
    private long sent;
    private long arrived;
    private long lost;
    private long duplicated;
    private long reordered;
    private long corrupted;
    private long cutOff;
    private long unattached;

    /** Creates a network without nodes. */
    public SimNetwork(Simulation simulation, int paths) {
        if (paths < 1) throw new IllegalArgumentException("a network needs at least one path, not " + paths);
        this.simulation = simulation;
        this.paths = paths;
        this.random = simulation.random("network");
    }

    /** Attaches a node, or its new process. */
    public void attach(int node, Receiver receiver) {
        receivers.put(node, receiver);
    }

    /** Detaches a node. Messages to it are lost unless it is attached again before they arrive. */
    public void detach(int node) {
        receivers.remove(node);
        detachedAt.put(node, simulation.nowNanos());
    }

    /** Returns how long a node has been detached; 0 if it is attached. */
    public long absentNanos(int node) {
        return receivers.containsKey(node) ? 0 : simulation.nowNanos() - detachedAt.getOrDefault(node, 0L);
    }

    /** Returns the attached nodes, ascending. */
    public Set<Integer> nodes() {
        return new TreeSet<>(receivers.keySet());
    }

    /** Sets the quality of all paths without their own. */
    public void quality(LinkQuality everywhere) {
        quality = everywhere;
    }

    /** Sets the quality of one direction of one path. */
    public void quality(int from, int to, int path, LinkQuality ofThisWay) {
        qualities.put(way(from, to, path), ofThisWay);
    }

    /** Cuts one direction of one path until the returned action runs. It works again when all cuts have ended. */
    public Runnable cut(int from, int to, int path) {
        Way way = way(from, to, path);
        cuts.merge(way, 1, Integer::sum);
        long cutIn = epoch;
        boolean[] mended = {false};
        return () -> {
            if (mended[0] || cutIn != epoch) return;
            mended[0] = true;
            cuts.computeIfPresent(way, (w, times) -> times == 1 ? null : times - 1);
        };
    }

    /** Cuts one direction of all paths. */
    public Runnable cut(int from, int to) {
        Runnable mend = () -> {};
        for (int path = 0; path < paths; path++) mend = both(mend, cut(from, to, path));
        return mend;
    }

    /** Cuts {@code side} off from {@code rest} in both directions. */
    public Runnable partition(Collection<Integer> side, Collection<Integer> rest) {
        Runnable mend = () -> {};
        for (int a : side) for (int b : rest) mend = both(mend, both(cut(a, b), cut(b, a)));
        return mend;
    }

    /** Removes the own quality of one direction of one path. */
    public void resetQuality(int from, int to, int path) {
        qualities.remove(way(from, to, path));
    }

    /** Ends all cuts, and removes all own qualities. */
    public void mendAll() {
        epoch++;
        cuts.clear();
        qualities.clear();
    }

    /** Whether one node can send to the other over any path. */
    public boolean isOpen(int from, int to) {
        return from == to || firstOpenPath(from, to) >= 0;
    }

    /** Sends over the lowest open path, like a transport that monitors its links. Returns false if there is none. */
    public boolean send(int from, int to, byte[] message) {
        int path = from == to ? 0 : firstOpenPath(from, to);
        return send(from, to, Math.max(path, 0), message);
    }

    /** Sends over one path. Returns false if it is cut. Keeps the array, which must not be modified afterwards. */
    public boolean send(int from, int to, int path, byte[] message) {
        if (message.length > MAX_MESSAGE_BYTES)
            throw new IllegalArgumentException("a message of " + message.length + " bytes");
        sent++;
        Way way = way(from, to, path);
        if (from == to) {
            arriveAt(simulation.nowNanos() + TO_SELF_NANOS, way, message, false);
            return true;
        }
        if (eavesdropper != null) eavesdropper.record(from, to, path, message);
        if (cuts.containsKey(way)) {
            cutOff++;
            return false;
        }
        LinkQuality now = qualities.getOrDefault(way, quality);
        if (happens(now.lossPerMille())) {
            lost++;
            simulation.trace().add(simulation.nowNanos(), from, "lost", to, message);
            return true;
        }
        plan(way, now, message);
        if (happens(now.duplicatePerMille())) {
            duplicated++;
            plan(way, now, message);
        }
        return true;
    }

    /** Starts to record messages for {@link #replay}. */
    public void record() {
        eavesdropper = new Eavesdropper(simulation.random("eavesdropper"));
    }

    /** Replays some recorded messages every {@code gapNanos}, even through cuts. */
    public void replay(long gapNanos) {
        if (eavesdropper == null) throw new IllegalStateException("nothing was recorded");
        for (Eavesdropper.Recording each : eavesdropper.draw())
            arriveAt(simulation.nowNanos(), new Way(each.from(), each.to(), each.path()), each.message(), false);
        simulation.after(gapNanos, () -> replay(gapNanos));
    }

    /** Returns the counters. */
    public Counts counts() {
        return new Counts(sent, arrived, lost, duplicated, reordered, corrupted, cutOff, unattached);
    }

    private void plan(Way way, LinkQuality now, byte[] sentMessage) {
        byte[] message = sentMessage;
        long at = simulation.nowNanos() + now.delayNanos() + upTo(now.jitterNanos());
        if (happens(now.reorderPerMille())) {
            reordered++;
            at += upTo(now.reorderNanos());
        } else {
            at = Math.max(at, lastArrival.getOrDefault(way, 0L));
            lastArrival.put(way, at);
        }
        boolean damaged = message.length > 0 && happens(now.corruptPerMille());
        if (damaged) {
            corrupted++;
            message = sentMessage.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--)
                message[random.nextInt(message.length)] ^= (byte) (1 << random.nextInt(8));
        }
        arriveAt(at, way, message, damaged);
    }

    private void arriveAt(long atNanos, Way way, byte[] message, boolean damaged) {
        simulation.at(atNanos, () -> {
            Receiver receiver = receivers.get(way.to);
            simulation.trace().add(atNanos, way.to, damaged ? "damaged" : "from", way.from, message);
            if (receiver == null) {
                unattached++;
                return;
            }
            arrived++;
            receiver.received(way.from, way.path, message, damaged);
        });
    }

    private int firstOpenPath(int from, int to) {
        for (int path = 0; path < paths; path++) if (!cuts.containsKey(new Way(from, to, path))) return path;
        return -1;
    }

    private Way way(int from, int to, int path) {
        if (path < 0 || path >= paths) throw new IllegalArgumentException("path " + path + " of " + paths);
        return new Way(from, to, path);
    }

    private boolean happens(int perMille) {
        return perMille > 0 && random.nextInt(1000) < perMille;
    }

    private long upTo(long nanos) {
        return nanos == 0 ? 0 : random.nextLong(nanos + 1);
    }

    private static Runnable both(Runnable first, Runnable second) {
        return () -> {
            first.run();
            second.run();
        };
    }
}
