package org.quorate.qa.measure;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import org.quorate.ClusterStore;
import org.quorate.StoreMirror;
import org.quorate.interop.Await;

/**
 * The time from a commit to the switch of a mirror with 100 files of 1 KiB, one of which has changed, beside one
 * {@code put} that no mirror follows. The two take turns. Three nodes run in this JVM, on the loopback and on one disk.
 * Prints {@link Results}.
 *
 * <pre>{@code
 * examples/measure MirrorTimes [ROUNDS [CHANGES]]
 * }</pre>
 */
record MirrorTimes(ClusterStore store, BlockingQueue<Switch> switches) {
    private static final int FILES = 100;
    /** Lets the slowest replica finish, and keeps the changes below the rate at which the mirror merges them. */
    private static final Duration REST = Duration.ofMillis(55);

    private record Switch(long nanos, Path current) {}

    /** Without arguments: five rounds of 200 changes, after one for the compilers. */
    public static void main(String[] args) throws Exception {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        int changes = args.length > 1 ? Integer.parseInt(args[1]) : 200;
        Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
        Path directory = Files.createTempDirectory(target, "mirror-");
        try (QuorateStore nodes = new QuorateStore(directory)) {
            ClusterStore store = nodes.node(nodes.bestNode()).store();
            for (int i = 0; i < FILES; i++) store.put("mirrored/" + i, value()).join();
            MirrorTimes times = new MirrorTimes(store, new LinkedBlockingQueue<>());
            StoreMirror mirror = StoreMirror.start(
                    store,
                    "mirrored",
                    directory.resolve("conf"),
                    current -> times.switches.add(new Switch(System.nanoTime(), current)));
            try (mirror) {
                times.switches.take();
                times.round(changes);
                Results results = new Results();
                for (int round = 0; round < rounds; round++) results.report("mirror", times.round(changes));
                results.report("disk", Map.of("fdatasyncMillis", Disk.syncMillis(directory)));
                results.summary();
            }
        } finally {
            Disk.delete(directory);
        }
        System.exit(0);
    }

    private Map<String, Double> round(int changes) throws Exception {
        List<Double> puts = new ArrayList<>();
        List<Double> delays = new ArrayList<>();
        for (int i = 0; i < changes; i++) {
            byte[] value = value();
            Await.pass(REST);
            long start = System.nanoTime();
            store.put("other", value).join();
            puts.add((System.nanoTime() - start) / 1e6);

            Await.pass(REST);
            long committed = store.put("mirrored/" + i % FILES, value)
                    .thenApply(commit -> System.nanoTime())
                    .join();
            Switch done = switches.take();
            delays.add((done.nanos - committed) / 1e6);
            if (!Arrays.equals(Files.readAllBytes(done.current.resolve("" + i % FILES)), value))
                throw new IllegalStateException("the mirror has another value");
        }
        double put = new Series(puts).median();
        double delay = new Series(delays).median();
        return Map.of("putMillis", put, "switchMillis", delay, "ratio", delay / put);
    }

    private static byte[] value() {
        byte[] value = new byte[1024];
        ThreadLocalRandom.current().nextBytes(value);
        return value;
    }
}
