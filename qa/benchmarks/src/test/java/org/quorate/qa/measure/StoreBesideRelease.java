package org.quorate.qa.measure;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the store with that of another checkout, under the loads of {@link StoreBesideRivals}. Each side has three
 * nodes in a class loader of its own. The sides take turns, and each round also gives the ratio of their rates.
 *
 * <pre>{@code
 * examples/measure StoreBesideRelease CHECKOUT [ROUNDS [SECONDS]]
 * }</pre>
 */
public final class StoreBesideRelease {
    private static final int WARM_UP_ROUNDS = 5;

    private StoreBesideRelease() {}

    /** {@code CHECKOUT} is an absolute path, and must be built. By default: 15 rounds, two seconds for each measurement. */
    public static void main(String[] args) throws Exception {
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 15;
        Duration duration = Duration.ofSeconds(args.length > 2 ? Long.parseLong(args[2]) : 2);
        List<Path> theirs;
        try (Stream<Path> jars = Files.list(Path.of(args[0], "examples/target/lib"))) {
            theirs = jars.toList();
        }
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "store-");
        try {
            var release = load(theirs, Files.createDirectory(directory.resolve("release")));
            var present = load(List.of(), Files.createDirectory(directory.resolve("present")));
            Results results = new Results();
            for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
                if (round == 0) results.clear();
                for (int writers : new int[] {1, 64}) {
                    boolean isFirst = round % 2 == 0;
                    Map<String, Double> first = (isFirst ? release : present).apply(writers, duration);
                    Map<String, Double> second = (isFirst ? present : release).apply(writers, duration);
                    Map<String, Double> before = isFirst ? first : second;
                    Map<String, Double> now = isFirst ? second : first;
                    results.report("release, " + writers + " writing", before);
                    results.report("present, " + writers + " writing", now);
                    results.report(
                            "present to release, " + writers + " writing",
                            Map.of("percent", 100 * now.get("perSecond") / before.get("perSecond")));
                }
            }
            results.summary();
        } finally {
            StoreBesideRivals.delete(directory);
        }
        System.exit(0);
    }

    /** Starts a side whose classes come from {@code first}, or else from the class path. */
    @SuppressWarnings("unchecked") // the type of side()
    private static BiFunction<Integer, Duration, Map<String, Double>> load(List<Path> first, Path directory)
            throws IOException, ReflectiveOperationException {
        List<URL> urls = new ArrayList<>();
        for (Path each : first) urls.add(each.toUri().toURL());
        for (String each : System.getProperty("java.class.path").split(File.pathSeparator))
            urls.add(Path.of(each).toUri().toURL());
        ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        Method side = loader.loadClass(StoreBesideRelease.class.getName()).getMethod("side", Path.class);
        return (BiFunction<Integer, Duration, Map<String, Double>>) side.invoke(null, directory);
    }

    /** Starts three nodes. Returns what measures so many writers for so long. */
    public static BiFunction<Integer, Duration, Map<String, Double>> side(Path directory) {
        QuorateStore store = new QuorateStore(directory);
        return (writers, duration) -> StoreBesideRivals.figures(StoreLoad.run(
                store,
                IntStream.range(0, writers)
                        .mapToObj(writer -> writer % StoreSide.NODES)
                        .toList(),
                duration));
    }
}
