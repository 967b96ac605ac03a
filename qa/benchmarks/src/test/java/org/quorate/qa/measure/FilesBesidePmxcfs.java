package org.quorate.qa.measure;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.quorate.interop.Await;
import org.quorate.qa.proxmox.ProxmoxCluster;
import org.quorate.qa.proxmox.Remote;

/**
 * A JVM beside the real pmxcfs: how long a write of 1 KiB takes, and how long the first synchronisation of 20 MB delays the
 * writes of the others. Three nodes always run, so that they have quorum. Prints {@link Results}.
 *
 * <pre>{@code
 * examples/measure FilesBesidePmxcfs PMXCFS [ROUNDS]
 * }</pre>
 */
final class FilesBesidePmxcfs {
    private static final int NEWCOMER = 4;
    private static final int WRITES = 1000;
    private static final int WARM_UP_WRITES = 5000;
    private static final Duration SETTLING = Duration.ofMillis(500);

    private final ProxmoxCluster cluster;
    private final Remote writer;
    private final Results results = new Results();

    private FilesBesidePmxcfs(ProxmoxCluster cluster) {
        this.cluster = cluster;
        writer = cluster.mount(1);
    }

    /** Takes the path of pmxcfs. Five rounds by default. */
    public static void main(String[] args) {
        if (args.length == 0) {
            System.err.println("usage: examples/measure FilesBesidePmxcfs PMXCFS [ROUNDS]");
            System.exit(2);
        }
        System.setProperty("pmxcfs", args[0]);
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 5;
        try (ProxmoxCluster cluster = ProxmoxCluster.start(NEWCOMER)) {
            FilesBesidePmxcfs run = new FilesBesidePmxcfs(cluster);
            run.writes(rounds);
            run.synchronisations(rounds);
            run.results.summary();
        }
    }

    /** Both sides write in the same ring of five. Each write is one message, and overwrites a file. */
    private void writes(int rounds) {
        Remote jvm = cluster.startJvm();
        Remote mount = cluster.mount(NEWCOMER);
        millis(jvm, WARM_UP_WRITES);
        millis(mount, WARM_UP_WRITES);
        for (int round = 0; round < rounds; round++)
            report("write of 1 KiB", millis(jvm, WRITES), millis(mount, WRITES));
        jvm.run("close");
        jvm.kill();
    }

    private static double millis(Remote client, int writes) {
        return Long.parseLong(client.ask("time kibibyte " + writes)) / 1e6;
    }

    /** A new JVM and a node with an empty database each become the fourth in the ring. */
    private void synchronisations(int rounds) {
        writer.run("fill guests 2000 1000", "fill large 36 500000");
        cluster.stopNode(NEWCOMER);
        writer.run("start-writing written");
        for (int round = 0; round < rounds; round++) {
            settle();
            Remote jvm = cluster.startJvm();
            double ours = settle();
            jvm.run("close");
            jvm.kill();

            cluster.deleteDatabase(NEWCOMER);
            settle();
            cluster.startNodes(NEWCOMER);
            double theirs = settle();
            cluster.stopNode(NEWCOMER);
            report("longest write during a first synchronisation", ours, theirs);
        }
    }

    /** Returns the longest write since the last call, in milliseconds. */
    private double settle() {
        Await.pass(SETTLING);
        Remote.Writes writes = writer.writes();
        if (writes.failures() > 0) throw new IllegalStateException(writes.failures() + " writes have failed");
        return writes.longest().toNanos() / 1e6;
    }

    private void report(String what, double jvmMillis, double pmxcfsMillis) {
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("jvmMillis", jvmMillis);
        figures.put("pmxcfsMillis", pmxcfsMillis);
        figures.put("ratio", jvmMillis / pmxcfsMillis);
        results.report(what, figures);
    }
}
