package org.quorate.qa.measure;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the replicated store with etcd and jgroups-raft: values of 1 KiB, three nodes on the loopback, all on the
 * disk of the build directory. Quorate and jgroups-raft run in this JVM, etcd in three processes. In each round, every
 * side in turn has one writer, which uses the leader if there is one, and then 64 writers on all nodes. The median time
 * of a 4 KiB {@code fdatasync} belongs to each round. After the last round come the {@link StoreTimes}. Prints a line
 * of JSON for each measurement, then the median, the least and the greatest result.
 *
 * <pre>{@code
 * examples/measure StoreBesideRivals [ROUNDS [SECONDS [IDLE_SECONDS]]]
 * }</pre>
 */
public final class StoreBesideRivals {
    private static final int WRITERS = 64;
    private static final int SYNCS = 200;

    private final Path directory;
    private final Duration duration;
    private final Results results = new Results();

    private StoreBesideRivals(Path directory, Duration duration) {
        this.directory = directory;
        this.duration = duration;
    }

    /** Without arguments: five rounds, ten seconds for each measurement, one minute without requests. */
    public static void main(String[] args) throws Exception {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        Duration duration = Duration.ofSeconds(args.length > 1 ? Long.parseLong(args[1]) : 10);
        Duration idle = Duration.ofSeconds(args.length > 2 ? Long.parseLong(args[2]) : 60);
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "store-");
        try (QuorateStore quorate = new QuorateStore(directory)) {
            StoreBesideRivals figures = new StoreBesideRivals(directory, duration);
            figures.compare(quorate, rounds);
            figures.measure(new StoreTimes(quorate), rounds, idle);
            figures.results.summary();
        } finally {
            delete(directory);
        }
        System.exit(0);
    }

    private void compare(QuorateStore quorate, int rounds) throws Exception {
        try (StoreSide etcd = new EtcdStore(directory);
                StoreSide raft = new JGroupsRaftStore(directory)) {
            Map<String, StoreSide> sides = new LinkedHashMap<>();
            sides.put("etcd", etcd);
            sides.put("jgroups-raft", raft);
            sides.put("quorate", quorate);
            round(sides);
            results.clear(); // until here, the JVM was compiling
            for (int round = 0; round < rounds; round++) round(sides);
        }
    }

    private void round(Map<String, StoreSide> sides) throws IOException {
        results.report("disk", Map.of("fdatasyncMillis", syncMillis(directory)));
        sides.forEach((name, side) ->
                results.report(name + ", 1 writer", figures(StoreLoad.run(side, List.of(side.bestNode()), duration))));
        List<Integer> everywhere = IntStream.range(0, WRITERS)
                .map(writer -> writer % StoreSide.NODES)
                .boxed()
                .toList();
        sides.forEach((name, side) ->
                results.report(name + ", " + WRITERS + " writers", figures(StoreLoad.run(side, everywhere, duration))));
    }

    static Map<String, Double> figures(StoreLoad load) {
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("p50Millis", load.millis(50));
        figures.put("p99Millis", load.millis(99));
        figures.put("perSecond", load.perSecond());
        return figures;
    }

    private void measure(StoreTimes times, int rounds, Duration idle) throws Exception {
        for (int round = 0; round < rounds; round++) {
            results.report("reads in one thread", Map.of("perSecond", times.readsPerSecond(duration)));
            results.report("write after a node has left", Map.of("millis", times.leaveToWriteMillis()));
            results.report("write after a node has joined", Map.of("millis", times.joinToWriteMillis()));
        }
        results.report("idle", times.idle(idle));
        results.report("disk", Map.of("fdatasyncMillis", syncMillis(directory)));
        results.report("new node, 127 MiB", times.newNode(duration));
    }

    /** Returns the median time to append 4 KiB to a file and sync it. */
    static double syncMillis(Path directory) throws IOException {
        List<Long> nanos = new ArrayList<>();
        Path file = directory.resolve("sync");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (int i = 0; i < SYNCS; i++) {
                long before = System.nanoTime();
                channel.write(ByteBuffer.allocate(4096));
                channel.force(false);
                nanos.add(System.nanoTime() - before);
            }
        }
        Files.delete(file);
        Collections.sort(nanos);
        return nanos.get(SYNCS / 2) / 1e6;
    }

    /** Deletes a directory and everything in it. */
    static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }
}
