package org.quorate.qa.measure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * How long each call of a load took. {@link #run} makes one: writers that each replace one value of 1 KiB after the other.
 *
 * @param nanos the times, sorted
 */
record StoreLoad(long[] nanos, Duration duration) {
    private static final int VALUE_BYTES = 1024;
    /** Values of each writer. */
    private static final int PATHS = 50;

    /** Runs writers on these nodes until the time has passed. */
    static StoreLoad run(QuorateStore side, List<Integer> nodes, Duration duration) {
        long end = System.nanoTime() + duration.toNanos();
        return run(side, nodes, () -> System.nanoTime() >= end);
    }

    /** Runs writers on these nodes until {@code isOver}. */
    static StoreLoad run(QuorateStore side, List<Integer> nodes, BooleanSupplier isOver) {
        ExecutorService threads = Executors.newFixedThreadPool(nodes.size());
        try {
            long start = System.nanoTime();
            List<CompletableFuture<long[]>> writers = new ArrayList<>();
            for (int i = 0; i < nodes.size(); i++) {
                int writer = i;
                writers.add(CompletableFuture.supplyAsync(
                        () -> write(side, nodes.get(writer), "bench/" + writer, isOver), threads));
            }
            long[] nanos = writers.stream()
                    .flatMapToLong(writer -> Arrays.stream(writer.join()))
                    .sorted()
                    .toArray();
            return new StoreLoad(nanos, Duration.ofNanos(System.nanoTime() - start));
        } finally {
            threads.shutdown();
        }
    }

    private static long[] write(QuorateStore side, int node, String directory, BooleanSupplier isOver) {
        LongStream.Builder times = LongStream.builder();
        byte[] value = new byte[VALUE_BYTES];
        long before = System.nanoTime();
        for (int i = 0; !isOver.getAsBoolean(); i++) {
            ThreadLocalRandom.current().nextBytes(value);
            side.put(node, directory + "/" + i % PATHS, value);
            long after = System.nanoTime();
            times.add(after - before);
            before = after;
        }
        return times.build().toArray();
    }

    Map<String, Double> figures() {
        return new TreeMap<>(Map.of("p50Millis", millis(50), "p99Millis", millis(99), "perSecond", perSecond()));
    }

    double millis(int percentile) {
        return nanos.length == 0
                ? Double.NaN
                : nanos[Math.min(nanos.length - 1, nanos.length * percentile / 100)] / 1e6;
    }

    double perSecond() {
        return nanos.length / (duration.toNanos() / 1e9);
    }
}
