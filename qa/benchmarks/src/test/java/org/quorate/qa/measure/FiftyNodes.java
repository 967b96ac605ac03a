package org.quorate.qa.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.quorate.ClusterStore;
import org.quorate.interop.Await;
import org.quorate.qa.manage.LargeCluster;

/**
 * The store of 51 nodes beside that of 5, each a {@link LargeCluster} whose node in this JVM writes values of 1 KiB.
 * One line of JSON a measurement:
 *
 * <ul>
 *   <li>from the start of the JVMs, with empty directories, until all nodes are ready and vote;
 *   <li>with 64 writers and with one, the writes per second and the processor time of a write. That is the time of all
 *       JVMs, in the kernel too, but without their compiler threads;
 *   <li>from the SIGKILL of a JVM with ten nodes to the end of the next write, with and without the sequencer among
 *       them, and from its restart until all are ready again.
 * </ul>
 *
 * <pre>{@code
 * examples/measure FiftyNodes [RUNS [SECONDS [NODES_PER_JVM]]]
 * }</pre>
 */
public final class FiftyNodes {
    private static final int JVMS = 5;
    private static final List<Integer> WRITERS = List.of(64, 1);
    private static final byte[] VALUE = new byte[1024];

    private final Results results = new Results();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Duration span;

    private FiftyNodes(Duration span) {
        this.span = span;
    }

    /** Five runs without arguments. Each load lasts three times five seconds, of which the last five count. */
    public static void main(String[] args) throws IOException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        FiftyNodes program = new FiftyNodes(Duration.ofSeconds(args.length > 1 ? Long.parseLong(args[1]) : 5));
        int nodesPerJvm = args.length > 2 ? Integer.parseInt(args[2]) : 10;
        Path folder = Files.createTempDirectory("fifty-nodes");
        try {
            for (int run = 0; run < runs; run++) program.run(folder, nodesPerJvm);
            program.results.summary();
        } finally {
            program.threads.shutdownNow();
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path each : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(each);
            }
        }
    }

    private void run(Path folder, int nodesPerJvm) throws IOException {
        Map<Integer, Double> few = new HashMap<>();
        try (LargeCluster cluster = new LargeCluster(Files.createTempDirectory(folder, ""), 4, 1)) {
            cluster.awaitReady();
            for (int writers : WRITERS) few.put(writers, load(cluster, 5, writers));
        }
        int nodes = JVMS * nodesPerJvm + 1;
        long start = System.nanoTime();
        try (LargeCluster cluster = new LargeCluster(Files.createTempDirectory(folder, ""), JVMS, nodesPerJvm)) {
            cluster.awaitReady();
            results.report(nodes + " nodes start", Map.of("readySeconds", secondsSince(start)));
            for (int writers : WRITERS)
                results.report(
                        nodes + " nodes beside 5, " + writers + " writing",
                        Map.of("cpuRatio", load(cluster, nodes, writers) / few.get(writers)));
            kill(cluster, (cluster.sequencerJvm().orElse(0) + 1) % JVMS, nodesPerJvm + " killed, not the sequencer");
            OptionalInt sequencer = cluster.sequencerJvm();
            if (sequencer.isPresent()) kill(cluster, sequencer.getAsInt(), nodesPerJvm + " killed, the sequencer too");
            else System.err.println("the writer is the sequencer, so this run does not kill the sequencer");
        }
    }

    /** Returns the processor time of a write, in microseconds. */
    private double load(LargeCluster cluster, int nodes, int writers) {
        ClusterStore store = cluster.node().store();
        AtomicLong writes = new AtomicLong();
        AtomicBoolean ended = new AtomicBoolean();
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (int writer = 0; writer < writers; writer++) {
            String path = "writer-" + writer;
            Runnable write = () -> {
                while (!ended.get()) {
                    store.put(path, VALUE).join();
                    writes.incrementAndGet();
                }
            };
            running.add(CompletableFuture.runAsync(write, threads));
        }
        Await.pass(span.multipliedBy(2));
        long millis = -processorMillis(cluster);
        long count = -writes.get();
        long start = System.nanoTime();
        Await.pass(span);
        millis += processorMillis(cluster);
        count += writes.get();
        double seconds = secondsSince(start);
        ended.set(true);
        running.forEach(CompletableFuture::join);
        double micros = 1000.0 * millis / count;
        results.report(
                nodes + " nodes, " + writers + " writing",
                new TreeMap<>(Map.of("writesPerSecond", count / seconds, "cpuMicros", micros)));
        return micros;
    }

    private void kill(LargeCluster cluster, int jvm, String what) {
        long start = System.nanoTime();
        cluster.kill(jvm);
        cluster.write("after", VALUE);
        double write = secondsSince(start);
        Await.until(
                Duration.ofMinutes(3),
                "a view without the killed nodes",
                () -> cluster.node().view().toString(),
                () -> cluster.node().view().members().size() == cluster.survivors());
        cluster.write("after", VALUE);
        double view = secondsSince(start);
        start = System.nanoTime();
        cluster.restart(jvm);
        cluster.awaitReady();
        results.report(
                what,
                new TreeMap<>(Map.of(
                        "nextWriteSeconds", write, "writeInNewViewSeconds", view, "backSeconds", secondsSince(start))));
    }

    private static long processorMillis(LargeCluster cluster) {
        long millis = 0;
        for (long pid : cluster.pids()) {
            Path process = Path.of("/proc", Long.toString(pid));
            try (Stream<Path> tasks = Files.list(process.resolve("task"))) {
                millis += ThreadProfile.millis(Files.readString(process.resolve("stat")));
                millis -= tasks.mapToLong(FiftyNodes::compilerMillis).sum();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return millis;
    }

    private static long compilerMillis(Path task) {
        try {
            String stat = Files.readString(task.resolve("stat"));
            return stat.contains(" CompilerThre") ? ThreadProfile.millis(stat) : 0;
        } catch (IOException ended) {
            return 0;
        }
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
