package org.quorate.qa.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.quorate.interop.Await;
import org.quorate.interop.HostProcess;
import org.quorate.qa.interop.Relay;
import org.quorate.qa.measure.NetworkSide.Product;
import org.quorate.qa.measure.node.Event.Kind;

/**
 * Counts the views and lost leases of healthy clusters under hard conditions, beside another checkout at the same time.
 * Each node writes and holds a lock. Prints the figures so far as JSON to standard error, and a Markdown table at the end.
 */
public final class FalseAlarms {
    private static final String USAGE = """
            usage: examples/measure FalseAlarms [release=CHECKOUT] [sides=quorate,release] [cases=busy,loss,both]
                [nodes=3] [seconds=600] [logs=DIRECTORY]""";
    private static final int BUSY_LOOPS = 4;
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(30);

    private enum Case {
        /** Four processes use all the processor time that they get. */
        BUSY,
        /** The round trip is 2 ms, and 1 % of the packets are lost in each direction. */
        LOSS,
        BOTH
    }

    private final FaultOptions options;
    private final Results results = new Results(System.err);
    private final List<List<Object>> rows = new ArrayList<>();

    private FalseAlarms(FaultOptions options) {
        this.options = options;
    }

    /** Takes {@code name=value} words. The figures do not change the exit code. */
    public static void main(String[] args) throws IOException {
        FaultOptions options;
        List<Case> cases;
        List<Integer> sizes;
        Duration length;
        try {
            options = FaultOptions.parse(
                    args, Map.of("sides", "quorate", "cases", "busy,loss", "nodes", "3", "seconds", "600"));
            if (options.sides().contains(Product.ETCD)) throw new IllegalArgumentException("etcd has no views");
            cases = options.names("cases", Case.values());
            sizes = options.nodes();
            length = options.length();
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + USAGE);
            System.exit(2);
            return;
        }
        Files.createDirectories(Path.of("target"));
        FalseAlarms program = new FalseAlarms(options);
        for (Case what : cases) for (int nodes : sizes) program.run(what, nodes, length);
        NetworkReport.header(
                "False alarms in " + length.toSeconds() + " s",
                "case",
                "nodes",
                "side",
                "leases lost",
                "views",
                "longest time without a write, s",
                "writes per second");
        program.rows.forEach(row -> NetworkReport.row(row.stream()));
    }

    private void run(Case what, int nodes, Duration length) throws IOException {
        List<FaultSide> sides = new ArrayList<>();
        List<Relay> relays = new ArrayList<>();
        try {
            for (Product product : options.sides()) {
                FaultSide side = new FaultSide(product, nodes, options, Optional.empty());
                sides.add(side);
                if (what != Case.BUSY) relays.add(new Relay(side.cluster));
                side.start();
            }
            Map<FaultSide, Timeline> timelines = new LinkedHashMap<>();
            for (FaultSide side : sides) timelines.put(side, new Timeline(side, side.hosts()));
            for (Relay relay : relays) relay.set(NetworkOptions.USUAL_ROUND_TRIP, NetworkCases.LOSS_PERCENT);
            if (what != Case.LOSS) startBusyLoops(sides.get(0));
            watch(what.name().toLowerCase(Locale.ROOT), timelines, length);
        } finally {
            relays.forEach(Relay::close);
            sides.forEach(FaultSide::close);
        }
    }

    /** They end with the side's cluster. */
    private static void startBusyLoops(FaultSide side) {
        Path log = side.cluster.hostFolder(1).resolveSibling("busy.log");
        for (int i = 0; i < BUSY_LOOPS; i++) {
            HostProcess unused = side.cluster.spawnBetweenHosts(log, "sh", "-c", "while :; do :; done");
        }
    }

    private void watch(String what, Map<FaultSide, Timeline> timelines, Duration length) {
        for (Duration left = length; left.compareTo(Duration.ZERO) > 0; left = left.minus(BETWEEN_REPORTS)) {
            boolean isLast = left.compareTo(BETWEEN_REPORTS) <= 0;
            Await.pass(isLast ? left : BETWEEN_REPORTS);
            timelines.forEach((side, timeline) -> {
                Map<String, Double> figures = figures(side.hosts(), timeline);
                results.report(what + ", " + side, figures);
                if (!isLast) return;
                rows.add(List.of(
                        what,
                        side.hosts().size(),
                        side.product.title,
                        figures.get("leases").intValue(),
                        figures.get("views").intValue(),
                        Series.text(figures.get("gap")),
                        Series.text(figures.get("rate"))));
            });
        }
    }

    private static Map<String, Double> figures(List<Integer> hosts, Timeline timeline) {
        long now = System.nanoTime();
        timeline.update(hosts);
        double seconds = (now - timeline.beginNanos) / 1e9;
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("seconds", seconds);
        figures.put("leases", (double) timeline.of(hosts, Kind.LEASE_LOST).count());
        figures.put("views", (double) timeline.most(hosts, Kind.VIEW));
        figures.put("gap", timeline.longestGapSeconds(hosts, Kind.WRITE, now));
        figures.put("rate", timeline.of(hosts, Kind.WRITE).count() / seconds);
        return figures;
    }
}
