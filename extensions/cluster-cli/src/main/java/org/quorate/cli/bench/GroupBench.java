package org.quorate.cli.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.quorate.ClusterKey;
import org.quorate.agent.json.JsonFormatException;
import org.quorate.agent.json.JsonObject;
import org.quorate.cli.scratch.TemporaryDirectory;

/**
 * Measures how fast nodes deliver group messages. Each node is a process on the loopback interface with one group
 * member.
 */
public final class GroupBench {
    private static final Duration EXTRA_TIME = Duration.ofSeconds(60);

    /**
     * A measurement.
     *
     * @param members number of nodes
     * @param senders how many of them send, starting with node 1; only node 1 with {@code latency}
     * @param bytes size of a message
     * @param latency whether to send one message at a time instead of as many as possible
     * @param warmUp time before the measurement
     * @param measured length of the measurement
     * @param gap pause between two messages with {@code latency}
     * @param count messages to measure per sender, instead of {@code measured}; 0 to measure by time
     */
    public record Plan(
            int members,
            int senders,
            int bytes,
            boolean latency,
            Duration warmUp,
            Duration measured,
            Duration gap,
            long count) {
        private GroupLoad load() {
            GroupLoad.Mode mode = latency ? GroupLoad.Mode.LATENCY : GroupLoad.Mode.THROUGHPUT;
            return new GroupLoad(mode, members, latency ? 1 : senders, bytes, warmUp, measured, gap, count);
        }
    }

    private final GroupLoad load;
    private final Path directory;

    private GroupBench(GroupLoad load, Path directory) {
        this.load = load;
        this.directory = directory;
    }

    /**
     * Runs one measurement.
     *
     * @param errors receives error messages of the nodes
     * @return the results of all nodes and the summary
     * @throws IllegalArgumentException if the plan is invalid
     */
    public static JsonObject run(Plan plan, PrintWriter errors) {
        GroupLoad load = plan.load();
        try (TemporaryDirectory directory = TemporaryDirectory.create("quorate-bench")) {
            return new GroupBench(load, directory.path()).measure(errors);
        } catch (IOException e) {
            throw new BenchFailure("cannot use a temporary directory: " + e.getMessage());
        }
    }

    /** Returns the command line of a node. */
    static List<String> command(Path conf, Path dataDir, int node, GroupLoad load) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                GroupNode.class.getName(),
                conf.toString(),
                dataDir.toString(),
                Integer.toString(node)));
        command.addAll(load.arguments());
        return command;
    }

    private JsonObject measure(PrintWriter errors) throws IOException {
        Path conf = configuration();
        List<Process> nodes = new ArrayList<>();
        try {
            for (int node = 1; node <= load.members(); node++) {
                Path data = Files.createDirectory(directory.resolve("node" + node));
                nodes.add(new ProcessBuilder(command(conf, data, node, load))
                        .redirectErrorStream(true)
                        .redirectOutput(output(node).toFile())
                        .start());
            }
            Duration limit = load.limit().plus(EXTRA_TIME);
            long end = System.nanoTime() + limit.toNanos();
            for (Process node : nodes)
                if (!node.waitFor(end - System.nanoTime(), TimeUnit.NANOSECONDS))
                    throw new BenchFailure("a node did not finish within " + limit.toSeconds() + " s");
            return summary(errors);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchFailure("interrupted");
        } finally {
            nodes.forEach(Process::destroyForcibly);
        }
    }

    private Path output(int node) {
        return directory.resolve("output" + node);
    }

    private Path configuration() throws IOException {
        Path key = directory.resolve("authkey");
        ClusterKey.generate().write(key);
        StringBuilder text = new StringBuilder("totem {\n  version: 2\n  cluster_name: bench\n  transport: knet\n")
                .append("  crypto_cipher: aes256\n  crypto_hash: sha256\n  keyfile: ")
                .append(key)
                .append("\n  interface {\n    linknumber: 0\n    mcastport: ")
                .append(freePort())
                .append("\n  }\n}\nquorum {\n  provider: corosync_votequorum\n}\nnodelist {\n");
        for (int node = 1; node <= load.members(); node++)
            text.append(String.format(
                    Locale.ROOT,
                    "  node {%n    nodeid: %d%n    name: n%d%n    ring0_addr: 127.0.0.%d%n  }%n",
                    node,
                    node,
                    node));
        return Files.writeString(directory.resolve("corosync.conf"), text.append("}\n"));
    }

    /** Returns a free port. All nodes use it, each with its own address. */
    private static int freePort() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private JsonObject summary(PrintWriter errors) throws IOException {
        List<JsonObject> nodes = new ArrayList<>();
        for (int node : IntStream.rangeClosed(1, load.members()).toArray()) {
            for (String line : Files.readAllLines(output(node))) {
                if (line.startsWith("{")) nodes.add(parse(line));
                else errors.println("node " + node + ": " + line);
            }
        }
        errors.flush();
        if (nodes.size() < load.members())
            throw new BenchFailure("only " + nodes.size() + " of " + load.members() + " nodes reported a result");
        boolean sameOrder =
                nodes.stream().map(node -> node.text("order")).distinct().count() == 1;
        long cpu = nodes.stream()
                .mapToLong(node -> node.number("cpuNanos").orElse(0))
                .sum();
        long messages = Math.max(1, nodes.get(0).number("messages").orElse(0));
        return JsonObject.withSchema()
                .put("benchmark", "group")
                .put("members", load.members())
                .put("senders", load.senders())
                .put("bytes", load.bytes())
                .put("count", load.count())
                .put("mode", load.mode().name().toLowerCase(Locale.ROOT))
                .put("sameOrder", sameOrder)
                .put(
                        "messagesPerSecond",
                        nodes.get(0).number("messagesPerSecond").orElse(0))
                .put("cpuMicrosPerMessage", Math.round(cpu / 10.0 / messages) / 100.0)
                .put("nodes", nodes);
    }

    private static JsonObject parse(String line) {
        try {
            return JsonObject.parse(line);
        } catch (JsonFormatException e) {
            throw new BenchFailure("invalid output of a node: " + line);
        }
    }
}
