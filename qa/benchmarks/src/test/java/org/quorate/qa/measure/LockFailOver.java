package org.quorate.qa.measure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.LockOptions.Takeover;
import org.quorate.interop.Await;
import org.quorate.interop.ClusterLayout;
import org.quorate.interop.CorosyncCluster;
import org.quorate.qa.interop.JvmNode;
import org.quorate.qa.interop.LockTimesNode;

/**
 * How long locks take to move when their holder, the last of three {@link LockTimesNode}s, is cut off or killed. WHAT is a
 * token timeout in milliseconds, or {@code services}: the last of four nodes is killed while it runs 100 services.
 * Prints {@link Results}, in seconds from just before the command that causes the fault.
 *
 * <pre>{@code
 * examples/measure LockFailOver [RUNS] [WHAT...]
 * }</pre>
 */
public final class LockFailOver implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration SETTLE = Duration.ofSeconds(3);
    private static final int SERVICES = 100;

    private final CorosyncCluster cluster;
    private final List<JvmNode> nodes = new ArrayList<>();
    private final JvmNode victim;
    private long since = System.nanoTime();

    private record Event(double seconds, String text) {}

    private LockFailOver(ClusterLayout layout, int services) {
        cluster = CorosyncCluster.start(layout.withLinks(1).withDaemons());
        for (int host = 1; host <= layout.hosts(); host++)
            nodes.add(JvmNode.withProgram(
                    cluster, host, LockTimesNode.class, Integer.toString(layout.hosts()), Integer.toString(services)));
        victim = nodes.get(nodes.size() - 1);
    }

    /** Without arguments: three runs each of 300, 1000, 3650 and {@code services}. */
    public static void main(String[] args) {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 3;
        Results results = new Results();
        for (String what :
                args.length > 1 ? List.of(args).subList(1, args.length) : List.of("300", "1000", "3650", "services")) {
            if (what.equals("services")) for (int run = 0; run < runs; run++) results.report(what, services());
            else locks(what, runs, results);
        }
        results.summary();
    }

    private static void locks(String token, int runs, Results results) {
        List<String> totem = new ArrayList<>(List.of("token: " + token, "token_coefficient: 0"));
        if (Integer.parseInt(token) < 400) // the default ping timeout, half of it, would be below the minimum
        totem.addAll(List.of("interface {", "linknumber: 0", "knet_ping_interval: 100", "knet_ping_timeout: 200", "}"));
        try (LockFailOver ring = new LockFailOver(ClusterLayout.of(3).withTotem(totem.toArray(String[]::new)), 0)) {
            for (int run = 0; run < runs; run++) {
                results.report("cut, token " + token, ring.measure(() -> ring.cluster.isolate(ring.victim.host())));
                ring.cluster.heal(ring.victim.host());
                results.report("kill, token " + token, ring.measure(ring::kill));
                ring.victim.restart();
            }
        }
    }

    private Map<String, Double> measure(Runnable fault) {
        await("waiting", Takeover.values().length);
        Await.pass(SETTLE);
        since = System.nanoTime();
        fault.run();
        await("next", Takeover.values().length);
        Map<String, Double> figures = new TreeMap<>();
        Stream.of("view", "warning", "end", "next")
                .flatMap(kind -> events(nodes, kind))
                .forEach(event -> figures.put(event.text(), event.seconds()));
        figures.put("bystander's warnings", (double) events(nodes, "disturbed").count());
        events(nodes, "age")
                .forEach(event -> figures.merge(
                        "bystander's longest renewal age",
                        Long.parseLong(event.text().substring("age ".length())) / 1e9,
                        Math::max));
        return figures;
    }

    private static Map<String, Double> services() {
        try (LockFailOver ring = new LockFailOver(ClusterLayout.of(4), SERVICES)) {
            ring.await("service", SERVICES);
            if (ring.events(List.of(ring.victim), "service").count() != SERVICES)
                throw new IllegalStateException("services have started elsewhere\n" + ring.cluster.report(20));
            Await.pass(SETTLE);
            ring.since = System.nanoTime();
            ring.kill();
            ring.await("service", SERVICES);
            DoubleSummaryStatistics starts = ring.events(ring.nodes, "service")
                    .mapToDouble(Event::seconds)
                    .summaryStatistics();
            return new TreeMap<>(Map.of("first", starts.getMin(), "last", starts.getMax()));
        }
    }

    private void kill() {
        victim.process().signal("KILL");
    }

    private void await(String kind, int count) {
        Await.until(
                LIMIT,
                count + " events '" + kind + "'",
                () -> cluster.report(30),
                () -> events(nodes, kind).count() >= count);
    }

    /** Returns the events of a kind since the last fault. */
    private Stream<Event> events(List<JvmNode> from, String kind) {
        return from.stream()
                .flatMap(node -> node.process().lines().stream())
                .map(line -> line.split(" ", 3))
                .filter(words -> words.length == 3 && words[0].equals("at") && words[2].startsWith(kind))
                .map(words -> new Event((Long.parseLong(words[1]) - since) / 1e9, words[2]))
                .filter(event -> event.seconds() > 0);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
