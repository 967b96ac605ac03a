package org.quorate.qa.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.quorate.ClusterManager;
import org.quorate.ClusterStore;
import org.quorate.Registration;
import org.quorate.StoreEntry;
import org.quorate.Transaction;
import org.quorate.interop.Await;

/**
 * What only Quorate's store is measured for: reading, changes of the membership, a new node, and doing nothing. Three
 * nodes run in this JVM, on the loopback. Prints {@link Results}.
 *
 * <pre>{@code
 * examples/measure StoreTimes [ROUNDS [SECONDS [IDLE_SECONDS]]]
 * }</pre>
 */
record StoreTimes(QuorateStore nodes) {
    static final String DISK_WRITES = "store.disk-writes";

    private static final int LARGE_VALUE = 1 << 16;
    /** Leaves 1 MiB of the limit for the writers. */
    private static final int LARGE_VALUES = 15 << 4;

    private static final int VALUES_AT_ONCE = 15;
    private static final int LAST = LockSide.NODES - 1;

    /** Without arguments: five rounds, six seconds for each measurement, one minute without requests. */
    public static void main(String[] args) throws Exception {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        Duration duration = Duration.ofSeconds(args.length > 1 ? Long.parseLong(args[1]) : 6);
        Duration idle = Duration.ofSeconds(args.length > 2 ? Long.parseLong(args[2]) : 60);
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "store-");
        try (QuorateStore nodes = new QuorateStore(directory)) {
            StoreTimes times = new StoreTimes(nodes);
            StoreLoad.run(nodes, List.of(0, 1, LAST), duration.multipliedBy(3)); // for the compilers
            Results results = new Results();
            for (int round = 0; round < rounds; round++) {
                results.report("reads in one thread", Map.of("perSecond", times.readsPerSecond(duration)));
                results.report("write after a node has left", Map.of("millis", times.leaveToWriteMillis()));
                results.report("write after a node has joined", Map.of("millis", times.joinToWriteMillis()));
            }
            results.report("idle", times.idle(idle));
            results.report("disk", Map.of("fdatasyncMillis", Disk.syncMillis(directory)));
            results.report("new node, 15 MiB", times.newNode(duration));
            results.summary();
        } finally {
            Disk.delete(directory);
        }
        System.exit(0);
    }

    /** Reads values of 1 KiB in one thread. */
    double readsPerSecond(Duration duration) {
        ClusterStore store = nodes.node(0).store();
        String[] paths = new String[64];
        for (int i = 0; i < paths.length; i++) {
            paths[i] = "read/" + i;
            store.put(paths[i], new byte[1024]).join();
        }
        long start = System.nanoTime();
        long reads = 0;
        long present = 0;
        while (System.nanoTime() - start < duration.toNanos())
            for (int i = 0; i < 100_000; i++, reads++)
                if (store.get(paths[i % paths.length]).isPresent()) present++;
        if (present != reads) throw new IllegalStateException("values are missing");
        return reads / ((System.nanoTime() - start) / 1e9);
    }

    /** Stops a node. Returns how long a write takes that another node begins when it is notified of the new view. */
    double leaveToWriteMillis() {
        return viewToWriteMillis(() -> nodes.node(LAST).close());
    }

    /** Starts this node again, with the same measurement. */
    double joinToWriteMillis() {
        double millis = viewToWriteMillis(() -> nodes.start(LAST));
        nodes.awaitReplicas(LockSide.NODES);
        return millis;
    }

    private double viewToWriteMillis(Runnable change) {
        ClusterManager writer = nodes.node(0);
        int members = writer.view().members().size();
        CompletableFuture<Double> millis = new CompletableFuture<>();
        Registration listener = writer.onView(newest -> {
            if (newest.members().size() == members) return;
            long view = System.nanoTime();
            writer.store().put("view", "new").thenRun(() -> millis.complete((System.nanoTime() - view) / 1e6));
        });
        change.run();
        double result = millis.join();
        listener.close();
        return result;
    }

    /** Fills the store, and replaces a node by a new one with an empty disk while the others write. */
    Map<String, Double> newNode(Duration duration) throws IOException {
        ClusterStore store = nodes.node(0).store();
        for (StoreEntry each : store.list("")) store.delete(each.path()).join();
        byte[] value = new byte[LARGE_VALUE];
        for (int next = 0; next < LARGE_VALUES; ) {
            Transaction some = Transaction.begin();
            for (int end = Math.min(next + VALUES_AT_ONCE, LARGE_VALUES); next < end; next++) {
                ThreadLocalRandom.current().nextBytes(value);
                some = some.put("large/" + next, value);
            }
            store.commit(some).join();
        }
        List<Integer> writers = List.of(0, 1);
        StoreLoad before = StoreLoad.run(nodes, writers, duration);
        nodes.node(LAST).close();
        Disk.delete(nodes.directory(LAST));
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<StoreLoad> load =
                CompletableFuture.supplyAsync(() -> StoreLoad.run(nodes, writers, isOver::get));
        long start = System.nanoTime();
        nodes.start(LAST);
        nodes.awaitReplicas(LockSide.NODES);
        double seconds = (System.nanoTime() - start) / 1e9;
        isOver.set(true);
        StoreLoad meanwhile = load.join();
        return new TreeMap<>(Map.of(
                "seconds",
                seconds,
                "p50MillisBefore",
                before.millis(50),
                "p99MillisBefore",
                before.millis(99),
                "p50Millis",
                meanwhile.millis(50),
                "p99Millis",
                meanwhile.millis(99)));
    }

    /**
     * Waits without any request. Returns the transactions of the store, and the files of the nodes that have changed.
     */
    Map<String, Double> idle(Duration duration) throws IOException {
        Await.pass(Duration.ofSeconds(5));
        FileTime start = FileTime.from(Instant.now());
        long transactions = nodes.counter(DISK_WRITES);
        Await.pass(duration);
        long changedFiles = 0;
        for (int node = 0; node < LockSide.NODES; node++)
            try (Stream<Path> files = Files.list(nodes.directory(node))) {
                for (Path file : files.toList())
                    if (Files.getLastModifiedTime(file).compareTo(start) > 0) changedFiles++;
            }
        return Map.of("transactions", (double) nodes.counter(DISK_WRITES) - transactions, "changedFiles", (double)
                changedFiles);
    }
}
