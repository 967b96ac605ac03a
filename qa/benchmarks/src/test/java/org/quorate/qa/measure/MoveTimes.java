package org.quorate.qa.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.NodeStream;
import org.quorate.ServiceStatus;
import org.quorate.SingletonOptions;
import org.quorate.interop.Await;

/**
 * How long a service pauses when it moves with its state, beside a write, a plain move and a stream. Three nodes run in
 * this JVM, on the loopback, and each service goes round all of them. Prints {@link Results}.
 *
 * <pre>{@code
 * examples/measure MoveTimes [ROUNDS [SMALL_MOVES [MIB]]]
 * }</pre>
 */
final class MoveTimes {
    private static final int NODES = LockSide.NODES;
    private static final int CHANGES_PER_SECOND = 100;

    private final QuorateStore nodes;
    private final List<MemoryService> small = new ArrayList<>();
    private final List<MemoryService> large = new ArrayList<>();
    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    private volatile long plainStopNanos;
    private volatile long plainStartNanos;

    /** Without arguments: five rounds, each with 300 moves of 1 KiB and three of 256 MiB. */
    public static void main(String[] args) throws Exception {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        int moves = args.length > 1 ? Integer.parseInt(args[1]) : 300;
        int mebibytes = args.length > 2 ? Integer.parseInt(args[2]) : 256;
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "moves-");
        try (QuorateStore nodes = new QuorateStore(directory)) {
            MoveTimes times = new MoveTimes(nodes, mebibytes << 20);
            Results results = new Results();
            for (int round = -2; round < rounds; round++) {
                if (round == 0) results.clear(); // those were for the compilers
                results.report("1 KiB", times.smallMoves(moves));
                for (int from = 0; from < NODES; from++) results.report(mebibytes + " MiB", times.largeMove(from));
            }
            results.summary();
        } finally {
            Disk.delete(directory);
        }
        System.exit(0);
    }

    private MoveTimes(QuorateStore nodes, int largeBytes) {
        this.nodes = nodes;
        for (int i = 0; i < NODES; i++) {
            small.add(new MemoryService(MemoryService.PAGE));
            large.add(new MemoryService(largeBytes));
        }
        SingletonOptions first = SingletonOptions.DEFAULT.prefer("n0");
        for (int i = 0; i < NODES; i++) {
            byte[] memory = large.get(i).memory;
            nodes.node(i).streams().serve("memory", stream -> {
                stream.input().readNBytes(memory, 0, memory.length);
                stream.output().write(1);
            });
            nodes.node(i).singleton("small", first, small.get(i));
            nodes.node(i).singleton("large", first, large.get(i));
            nodes.node(i).singleton("plain", first, lease -> {
                plainStartNanos = System.nanoTime();
                return () -> plainStopNanos = System.nanoTime();
            });
        }
        Await.until(
                Duration.ofMinutes(1),
                "the services run",
                () -> services().toString(),
                () -> services().stream()
                                .filter(each -> each.state() == ServiceStatus.State.RUNNING)
                                .count()
                        == 3);
    }

    private List<ServiceStatus.Service> services() {
        return nodes.node(0).services().status().join().services();
    }

    /** Returns medians. A write, a plain move and a move with state take turns. */
    private Map<String, Double> smallMoves(int moves) {
        List<Double> puts = new ArrayList<>();
        List<Double> plain = new ArrayList<>();
        List<Double> pauses = new ArrayList<>();
        for (int i = 0; i < moves || i % NODES != 0; i++) {
            int from = i % NODES;
            long start = System.nanoTime();
            nodes.put(from, "value", small.get(from).memory);
            puts.add(millis(start, System.nanoTime()));
            move("plain", from);
            plain.add(millis(plainStopNanos, plainStartNanos));
            small.get(from).change(1);
            move("small", from);
            pauses.add(checkedPauseMillis(small, from));
        }
        double put = new Series(puts).median();
        return new TreeMap<>(Map.of(
                "putMillis",
                put,
                "plainPauseMillis",
                new Series(plain).median(),
                "plainPauseInPuts",
                new Series(plain).median() / put,
                "pauseMillis",
                new Series(pauses).median(),
                "pauseInPuts",
                new Series(pauses).median() / put));
    }

    /** Streams the state to the next node, and then moves it there while 1 % of it changes each second. */
    private Map<String, Double> largeMove(int from) throws IOException {
        MemoryService source = large.get(from);
        double streamMillis = streamMillis(source.memory, from);
        Arrays.fill(large.get(next(from)).memory, (byte) 0); // so that the check proves the move
        int pages = (int) Math.ceil(source.memory.length / 100.0 / MemoryService.PAGE / CHANGES_PER_SECOND);
        long roundsBefore = rounds(from);
        AtomicLong changed = new AtomicLong();
        long start = System.nanoTime();
        var changes = writer.scheduleAtFixedRate(
                () -> changed.addAndGet(source.change(pages)), 0, 1000 / CHANGES_PER_SECOND, TimeUnit.MILLISECONDS);
        move("large", from);
        double moveMillis = millis(start, System.nanoTime());
        changes.cancel(false);
        double share = (double) changed.get() * MemoryService.PAGE / source.memory.length;
        return new TreeMap<>(Map.of(
                "streamMillis",
                streamMillis,
                "moveMillis",
                moveMillis,
                "moveInStreams",
                moveMillis / streamMillis,
                "pauseMillis",
                checkedPauseMillis(large, from),
                "changedPercentPerSecond",
                100 * share / (millis(start, source.finishNanos) / 1000),
                "rounds",
                (double) rounds(from) - roundsBefore));
    }

    /** From {@code open} until the receiver has confirmed the last byte. */
    private double streamMillis(byte[] data, int from) throws IOException {
        long start = System.nanoTime();
        try (NodeStream stream =
                nodes.node(from).streams().open("n" + next(from), "memory").join()) {
            stream.output().write(data);
            stream.output().close();
            if (stream.input().read() != 1) throw new IOException("the receiver has not confirmed the data");
            return millis(start, System.nanoTime());
        }
    }

    private long rounds(int node) {
        return nodes.node(node).status().join().counters().getOrDefault("handover.rounds", 0L);
    }

    private void move(String service, int from) {
        nodes.node(from).services().move(service, "n" + next(from)).join();
    }

    private static double checkedPauseMillis(List<MemoryService> instances, int from) {
        MemoryService source = instances.get(from);
        MemoryService target = instances.get(next(from));
        if (target.startNanos - source.finishNanos <= 0 || !Arrays.equals(source.memory, target.memory))
            throw new IllegalStateException("the state has not arrived");
        return millis(source.finishNanos, target.startNanos);
    }

    private static int next(int node) {
        return (node + 1) % NODES;
    }

    private static double millis(long startNanos, long endNanos) {
        return (endNanos - startNanos) / 1e6;
    }
}
