package org.quorate.cli.vqsim;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.quorum.sim.SimulatedCluster;
import org.quorate.quorum.sim.SimulatedDevices;
import org.quorate.quorum.sim.SimulatedPartitions;

/**
 * Runs the simulator: executes commands and prints the state of the nodes. Only {@code wait} takes simulated time, so
 * {@code timeout}, {@code sync} and {@code assert} are accepted but have no effect.
 *
 * <p>An invalid command prints a line {@code ERR: ...} or the help text, and changes nothing. Confined to one thread.
 * Source: the command language of corosync-vqsim 3.1.7, observed.
 */
public final class VqsimSession {
    /** Printed before each command. */
    public static final String PROMPT = "#vqsim> ";

    /** Error code of Corosync's API: the poll was for an old ring. */
    private static final int OTHER_RING = 22;
    /** Error code of Corosync's API: no such device is registered at this node. */
    private static final int NOT_REGISTERED = 12;

    private static final int DEFAULT_DEVICE_TIMEOUT_MILLIS = 10_000;
    private static final String HELP = """
              N is the id of a node, P and Q are numbers of partitions. The default partition is 0.

            up         [P:]N[,N...] [[P:]N[,N...]] ...   start nodes in partition P
            down       N                                 stop a node abruptly
            move/split [P:]N[,N...] [[P:]N[,N...]] ...   move nodes to partition P; all partitions form new rings
            join       P Q [Q...]                        move all nodes of partitions Q to P; all partitions form new rings
            qdevice    on|off N[,N...]                   start or stop a quorum device on nodes
            autofence  on|off                            stop nodes without quorum after move, split and join
            timeout, sync, assert                        accepted without effect, because commands take no time
            wait       MS                                let MS simulated milliseconds pass
            show                                         print the nodes
            exit
            """;

    private final PrintWriter out;
    private final SimulatedPartitions nodes;
    private final SimulatedDevices devices;
    private boolean fencing;

    /** Starts a session without running nodes. */
    public VqsimSession(SimulatedCluster cluster, PrintWriter out) {
        this.out = out;
        nodes = new SimulatedPartitions(cluster);
        String timeout = cluster.options().getOrDefault("device.timeout", "");
        long millis = timeout.isEmpty() ? DEFAULT_DEVICE_TIMEOUT_MILLIS : Long.parseLong(timeout);
        devices = new SimulatedDevices(nodes, millis, id -> pollFailed(id, OTHER_RING));
    }

    SimulatedPartitions nodes() {
        return nodes;
    }

    /**
     * Starts the nodes of the node list in partition 0 and prints them.
     *
     * @throws org.quorate.ClusterException if the settings contradict each other
     */
    public void start(List<NodeConfig> listed) {
        listed.forEach(node -> nodes.up(0, node.id()));
        if (!listed.isEmpty()) show();
    }

    /** Executes a command; returns false after {@code exit}. */
    public boolean command(String line) {
        String[] words = line.strip().split("\\s+");
        List<String> arguments = Arrays.asList(words).subList(1, words.length);
        switch (words[0].toLowerCase(Locale.ROOT)) {
            case "", "timeout", "assert" -> {}
            case "up" -> up(arguments);
            case "down" -> down(arguments);
            case "move", "split" -> move(arguments);
            case "join" -> join(arguments);
            case "qdevice" -> device(arguments);
            case "autofence" -> autofence(arguments);
            case "sync" -> onOrOff(arguments, "sync value must be 'on' or 'off'", on -> out.println("#sync: " + on));
            case "wait" -> pass(arguments);
            case "show" -> show();
            case "exit" -> {
                return false;
            }
            default -> help();
        }
        return true;
    }

    private void up(List<String> arguments) {
        boolean[] hasStarted = new boolean[1];
        each(arguments, (partition, id) -> {
            if (nodes.isUp(id)) {
                error("nodeid " + id + " already exists in partition " + nodes.partition(id));
            } else if (nodes.running().size() == SimulatedPartitions.MAX_NODES) {
                error("nodeid " + id + " is one too many, " + SimulatedPartitions.MAX_NODES + " are up");
            } else {
                nodes.up(partition, id);
                hasStarted[0] = true;
            }
        });
        if (hasStarted[0]) show();
    }

    /** Stops only the first node of the first argument, as corosync-vqsim does. */
    private void down(List<String> arguments) {
        if (arguments.isEmpty()) return;
        List<NodeId> named = Placement.parse(arguments.get(0), this::error).nodes();
        if (named.isEmpty()) return;
        NodeId id = named.get(0);
        if (!nodes.isUp(id)) {
            error("nodeid " + id + " is not up");
            return;
        }
        stop(id, "on request");
        show();
    }

    private void stop(NodeId id, String why) {
        out.println(nodes.partition(id) + ":" + id + ": Quit (" + why + ")");
        nodes.down(id);
    }

    private void move(List<String> arguments) {
        if (arguments.isEmpty()) {
            help();
            return;
        }
        each(arguments, (partition, id) -> {
            if (nodes.isUp(id)) nodes.move(partition, List.of(id));
            else error("node " + id + " does not exist");
        });
        renew();
    }

    private void join(List<String> arguments) {
        List<Integer> partitions = new ArrayList<>();
        for (String word : arguments) Placement.partition(word, this::error).ifPresent(partitions::add);
        if (partitions.isEmpty()) {
            help();
            return;
        }
        int into = partitions.get(0);
        for (int from : partitions.subList(1, partitions.size()))
            if (from != into) nodes.move(into, nodes.running(from));
        renew();
    }

    private void renew() {
        nodes.renewAll();
        if (fencing && nodes.running().stream().anyMatch(id -> nodes.state(id).isQuorate()))
            for (NodeId id : nodes.running()) if (!nodes.state(id).isQuorate()) stop(id, "autofenced");
        show();
    }

    private void device(List<String> arguments) {
        onOrOff(
                arguments,
                "qdevice should be 'on' or 'off'",
                on -> each(arguments.subList(1, arguments.size()), (partition, id) -> {
                    if (!nodes.isUp(id)) return;
                    if (on.equals("on")) devices.on(id);
                    else if (!devices.off(id)) pollFailed(id, NOT_REGISTERED);
                }));
    }

    private void pollFailed(NodeId id, int error) {
        out.println(id + ": qdevice poll failed: " + error);
    }

    private void autofence(List<String> arguments) {
        onOrOff(arguments, "autofence value must be 'on' or 'off'", on -> {
            fencing = on.equals("on");
            out.println("#autofence: " + on);
        });
    }

    private void pass(List<String> arguments) {
        OptionalInt millis = arguments.isEmpty() ? OptionalInt.empty() : Placement.number(arguments.get(0));
        if (millis.isPresent()) nodes.pass(millis.getAsInt());
        else error("wait needs a number of milliseconds, at most 99999");
    }

    private void show() {
        for (int partition : nodes.partitions())
            for (NodeId id : nodes.running(partition)) out.println(partition + ":" + id + ": " + decision(id));
        out.println("#autofence: " + (fencing ? "on" : "off"));
    }

    private String decision(NodeId id) {
        SimulatedPartitions.Ring ring = nodes.decided(id);
        String members =
                String.join(" ", ring.members().stream().map(NodeId::toString).toList());
        return "q=" + (nodes.state(id).isQuorate() ? 1 : 0) + " ring=[" + ring.id() + "] nodes=[" + members + "]";
    }

    private void each(List<String> words, BiConsumer<Integer, NodeId> action) {
        for (String word : words) {
            Placement placement = Placement.parse(word, this::error);
            placement.nodes().forEach(id -> action.accept(placement.partition(), id));
        }
    }

    private void onOrOff(List<String> arguments, String message, Consumer<String> action) {
        String value = arguments.isEmpty() ? "" : arguments.get(0);
        if (value.equals("on") || value.equals("off")) action.accept(value);
        else error(message);
    }

    private void error(String message) {
        out.println("ERR: " + message);
    }

    private void help() {
        out.println(HELP);
    }
}
