package org.quorate.qa.measure;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.quorate.Lease;
import org.quorate.interop.Await;

/**
 * Compares locks with etcd's lock service and Curator's {@code InterProcessMutex}, each with three nodes on
 * the loopback. In each round, every side in turn has one client that acquires and releases a lock, and
 * then 32 clients on all nodes that wait for one lock; Quorate also 1000. At the end, it idles with and without 10,000
 * locks. Prints {@link Results}.
 *
 * <pre>{@code
 * examples/measure LocksBesideRivals [ROUNDS [SECONDS [IDLE_SECONDS]]]
 * }</pre>
 */
public final class LocksBesideRivals {
    private static final int MANY_LOCKS = 10_000;
    private static final int WARM_UP_ROUNDS = 2;
    /** Everything that the transport sends for the ring, including its token. */
    private static final String MESSAGES = "sent.messages";

    private static final Duration TIME_TO_QUEUE = Duration.ofMillis(3);

    private final Results results = new Results();
    private final int rounds;
    private final Duration duration;

    private LocksBesideRivals(int rounds, Duration duration) {
        this.rounds = rounds;
        this.duration = duration;
    }

    /** Without arguments: three rounds, five seconds for each measurement, 30 seconds without requests. */
    public static void main(String[] args) throws Exception {
        LocksBesideRivals run = new LocksBesideRivals(
                args.length > 0 ? Integer.parseInt(args[0]) : 3,
                Duration.ofSeconds(args.length > 1 ? Long.parseLong(args[1]) : 5));
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "locks-");
        try (QuorateStore quorate = new QuorateStore(directory)) {
            run.compare(quorate, directory);
            run.holdMany(quorate, Duration.ofSeconds(args.length > 2 ? Long.parseLong(args[2]) : 30));
            run.results.summary();
        } finally {
            Disk.delete(directory);
        }
        System.exit(0);
    }

    private void compare(QuorateStore quorate, Path directory) throws Exception {
        try (EtcdLocks etcd = new EtcdLocks(directory);
                CuratorLocks curator = new CuratorLocks(directory)) {
            Map<String, LockSide> sides = new TreeMap<>(Map.of("etcd", etcd, "curator", curator, "quorate", quorate));
            for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
                if (round == 0) results.clear();
                results.report("disk", Map.of("fdatasyncMillis", Disk.syncMillis(directory)));
                for (String name : sides.keySet()) report(name + ", acquire and release", alone(sides.get(name)));
                for (String name : sides.keySet()) report(name + ", 32 waiting", handOver(sides.get(name), 32));
                if (round >= 0) report("quorate, 1000 waiting", handOver(quorate, 1000));
            }
        }
    }

    private void report(String what, LongStream nanos) {
        results.report(what, new StoreLoad(nanos.sorted().toArray(), duration).figures());
    }

    private LongStream alone(LockSide side) throws Exception {
        Callable<AutoCloseable> client = side.lockClient(side.bestNode(), "alone");
        LongStream.Builder nanos = LongStream.builder();
        long end = System.nanoTime() + duration.toNanos();
        for (long before = System.nanoTime(); before < end; before = System.nanoTime()) {
            client.call().close();
            nanos.add(System.nanoTime() - before);
        }
        return nanos.build();
    }

    /** Returns the times from the call that releases to the next holder. Each client releases at once and queues again. */
    private LongStream handOver(LockSide side, int waiting) throws Exception {
        AutoCloseable first = side.lockClient(0, "wanted").call();
        Queue<Long> grants = new ConcurrentLinkedQueue<>();
        AtomicBoolean isOver = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(waiting);
        try {
            List<Future<?>> clients = new ArrayList<>();
            for (int i = 0; i < waiting; i++) {
                Callable<AutoCloseable> client = side.lockClient(i % LockSide.NODES, "wanted");
                clients.add(threads.submit(() -> {
                    while (!isOver.get()) {
                        AutoCloseable held = client.call();
                        if (!isOver.get()) grants.add(System.nanoTime());
                        held.close();
                    }
                    return null;
                }));
            }
            Await.pass(TIME_TO_QUEUE.multipliedBy(waiting));
            first.close();
            Await.pass(duration);
            isOver.set(true);
            for (Future<?> client : clients) client.get();
        } finally {
            threads.shutdownNow();
        }
        List<Long> times = List.copyOf(grants);
        return IntStream.range(1, times.size()).mapToLong(i -> times.get(i) - times.get(i - 1));
    }

    private void holdMany(QuorateStore nodes, Duration time) {
        for (int round = 0; round < rounds; round++) {
            results.report("idle, no lock", idle(nodes, time));
            List<CompletableFuture<Lease>> requests = IntStream.range(0, MANY_LOCKS)
                    .mapToObj(i -> nodes.node(i % LockSide.NODES).locks().acquire("many/" + i))
                    .toList();
            List<Lease> leases = requests.stream().map(CompletableFuture::join).toList();
            results.report("idle, " + MANY_LOCKS + " locks", idle(nodes, time));
            if (!leases.stream().allMatch(Lease::isValid)) throw new IllegalStateException("a lease has ended");
            leases.stream().map(Lease::release).toList().forEach(CompletableFuture::join);
        }
    }

    /** Returns what all three nodes together do in this time. */
    private static Map<String, Double> idle(QuorateStore nodes, Duration time) {
        Await.pass(Duration.ofSeconds(3));
        double messages = (double) nodes.counter(MESSAGES);
        double writes = (double) nodes.counter(StoreTimes.DISK_WRITES);
        long before = processorNanos();
        Await.pass(time);
        return new TreeMap<>(Map.of(
                "percentOfCore", 100.0 * (processorNanos() - before) / time.toNanos(),
                "messages", nodes.counter(MESSAGES) - messages,
                "diskWrites", nodes.counter(StoreTimes.DISK_WRITES) - writes));
    }

    /** Counts the nodes' threads only, because the compilers are still busy with the rounds before. */
    private static long processorNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Stream.of(threads.dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().matches("(cluster|knet).*"))
                .mapToLong(thread -> threads.getThreadCpuTime(thread.getThreadId()))
                .sum();
    }
}
