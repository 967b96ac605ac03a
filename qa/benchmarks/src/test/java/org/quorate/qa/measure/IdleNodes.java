package org.quorate.qa.measure;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.interop.Await;
import org.quorate.interop.ClusterLayout;
import org.quorate.interop.CorosyncCluster;
import org.quorate.interop.HostProcess;

/**
 * What a node costs that has nothing to do: three Corosync daemons and three agents at the same time, in two rings without
 * messages. Processor time in percent of one core, all threads, after a time to settle; and resident memory, each the
 * mean of the three. One line of JSON a run.
 *
 * <pre>{@code
 * examples/measure IdleNodes [SECONDS [RUNS [SETTLE_SECONDS]]]
 * }</pre>
 */
public final class IdleNodes {
    private static final int NODES = 3;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+(\\d+) kB");

    private IdleNodes() {}

    /** Sixty seconds, two runs, thirty seconds to settle without arguments. */
    public static void main(String[] args) throws Exception {
        long seconds = args.length > 0 ? Long.parseLong(args[0]) : 60;
        int runs = args.length > 1 ? Integer.parseInt(args[1]) : 2;
        long settle = args.length > 2 ? Long.parseLong(args[2]) : 30;
        Side.prepare();
        Results results = new Results();
        for (int run = 0; run < runs; run++) {
            var daemons = CompletableFuture.supplyAsync(() -> run(Side.COROSYNC, seconds, settle));
            try {
                results.report("JVM", run(Side.JVM, seconds, settle));
            } finally {
                results.report("COROSYNC", daemons.join());
            }
        }
        results.summary();
    }

    private static Map<String, Double> run(Side side, long seconds, long settle) {
        try (CorosyncCluster cluster =
                CorosyncCluster.start(ClusterLayout.of(NODES).withDaemons())) {
            Instant start = Instant.now();
            List<HostProcess> processes = new ArrayList<>();
            for (int host = 1; host <= NODES; host++) processes.add(side.start(cluster, host));
            Await.until(
                    LIMIT,
                    "one ring",
                    () -> cluster.report(10),
                    () -> processes.stream()
                            .allMatch(node -> side.inRingOf(NODES, node, start).isPresent()));
            pass(settle);
            long before = System.nanoTime();
            long millis = millis(cluster, processes);
            pass(seconds);
            long spent = millis(cluster, processes) - millis;
            double passed = (System.nanoTime() - before) / 1e9;
            long resident = processes.stream()
                    .mapToLong(node -> residentKilobytes(cluster, node))
                    .sum();
            return Map.of("cpuPercent", spent / 10.0 / passed / NODES, "residentMegabytes", resident / 1000.0 / NODES);
        }
    }

    private static void pass(long seconds) {
        Await.pass(Duration.ofSeconds(seconds));
    }

    /** Processor time of all of them since their start. */
    private static long millis(CorosyncCluster cluster, List<HostProcess> processes) {
        long sum = 0;
        for (HostProcess process : processes) sum += ThreadProfile.millis(file(cluster, process, "stat"));
        return sum;
    }

    private static long residentKilobytes(CorosyncCluster cluster, HostProcess process) {
        Matcher resident = RESIDENT.matcher(file(cluster, process, "status"));
        if (!resident.find()) throw new IllegalStateException("no VmRSS of process " + process.pid());
        return Long.parseLong(resident.group(1));
    }

    private static String file(CorosyncCluster cluster, HostProcess process, String name) {
        String path = "/proc/" + process.pid() + "/" + name;
        return cluster.in(process.host(), "cat", path).outputOrFail(path);
    }
}
