package org.quorate.qa.measure;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.quorate.interop.Await;
import org.quorate.interop.ClusterLayout;
import org.quorate.interop.CorosyncCluster;
import org.quorate.interop.HostProcess;

/**
 * How long nodes need from nothing to one quorate ring: Corosync daemons and agents in turn, each a process in its own
 * network namespace, with the same configuration. The time runs from the start of the first process until the last one
 * has logged the ring of all.
 *
 * <pre>{@code
 * examples/measure ColdStart [RUNS [NODES...]]
 * }</pre>
 */
public final class ColdStart {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private ColdStart() {}

    /** Five runs with three nodes without arguments. */
    public static void main(String[] args) throws Exception {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        Side.prepare();
        Results results = new Results();
        for (String nodes : args.length > 1 ? List.of(args).subList(1, args.length) : List.of("3"))
            for (int run = 0; run < runs; run++)
                for (Side side : Side.values())
                    results.report(side + ", nodes: " + nodes, Map.of("millis", millis(side, Integer.parseInt(nodes))));
        results.summary();
    }

    private static double millis(Side side, int nodes) {
        try (CorosyncCluster cluster =
                CorosyncCluster.start(ClusterLayout.of(nodes).withDaemons())) {
            Instant start = Instant.now();
            List<HostProcess> processes = new ArrayList<>();
            for (int host = 1; host <= nodes; host++) processes.add(side.start(cluster, host));
            List<Instant> formed = new ArrayList<>();
            for (HostProcess each : processes)
                formed.add(Await.value(
                        LIMIT, "one ring", each::tail, () -> side.inRingOf(nodes, each, start), time -> true));
            return (double) Duration.between(start, Collections.max(formed)).toMillis();
        }
    }
}
