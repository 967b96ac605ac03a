package org.quorate.qa.interop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.quorate.interop.ClusterLayout;
import org.quorate.interop.CorosyncCluster;

/**
 * Replaces the networks of a {@link CorosyncCluster} by ones that delay and lose IPv4 packets: {@code relay.c}, once for
 * each link. The cluster's {@code deafen} and {@code loss} still work, but not the faults of its bridges, such as
 * {@code cut}. The relay ends with the cluster.
 */
public final class Relay implements AutoCloseable {
    private static final Path TUN = Path.of("/dev/net/tun");
    private static final Pattern ROUND_TRIP = Pattern.compile("time=([0-9.]+)");

    private final CorosyncCluster cluster;
    private final List<ControlSocket> links = new ArrayList<>();
    private String conditions = "0 0";
    private boolean hasPriority = true;

    /** Call it before anything runs on the hosts. At first, there is no delay and no loss. */
    public Relay(CorosyncCluster cluster) throws IOException {
        if (!Files.isWritable(TUN)) throw new IOException("a network with delay needs write access to " + TUN);
        this.cluster = cluster;
        Path program = CpgTraffic.compile("relay");
        for (int link = 0; link < cluster.layout().links(); link++) replace(link, program);
    }

    private void replace(int link, Path program) throws IOException {
        ClusterLayout layout = cluster.layout();
        for (int host = 1; host <= layout.hosts(); host++) cluster.removeCard(host, link);
        Path socket = cluster.hostFolder(1).resolveSibling("relay" + link);
        String device = "eth" + link;
        ControlSocket control = new ControlSocket(
                socket,
                () -> cluster.spawnBetweenHosts(
                        Path.of(socket + ".log"), program.toString(), socket.toString(), device, "" + layout.hosts()));
        links.add(control);
        String unused = control.ask(conditions).join(); // the devices exist now
        hasPriority &= raisePriority(socket);
        for (int host = 1; host <= layout.hosts(); host++) {
            String up = "ip addr add %s/24 dev %s && ip link set %2$s txqueuelen 10000 up"
                    .formatted(layout.address(host, link), device);
            cluster.in(host, "sh", "-c", up).outputOrFail(up);
        }
    }

    /** A wire does not wait for a processor. Only a process outside the user namespace can grant that priority. */
    private static boolean raisePriority(Path socket) throws IOException {
        ProcessHandle relay = ProcessHandle.current()
                .descendants()
                .filter(each ->
                        List.of(each.info().arguments().orElse(new String[0])).contains(socket.toString()))
                .findFirst()
                .orElseThrow();
        Process chrt = new ProcessBuilder("chrt", "--fifo", "--pid", "1", "" + relay.pid())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return chrt.onExit().join().exitValue() == 0;
    }

    /** Whether the relay has real-time priority, which needs root. Without it, delays grow under load. */
    public boolean hasPriority() {
        return hasPriority;
    }

    /** Sets the round trip between any two hosts, and the share of the packets that are lost in each direction. */
    public void set(double roundTripMillis, double lossPercent) {
        conditions = Math.round(roundTripMillis * 1000 / 2) + " " + lossPercent;
        long unused = packets();
    }

    /** Returns the number of packets that the hosts have sent so far. */
    public long packets() {
        return links.stream()
                .mapToLong(link -> Long.parseLong(link.ask(conditions).join()))
                .sum();
    }

    /** Returns the median round trip from host 1 to host 2, as {@code ping} measures it. */
    public double pingMillis() {
        String output = cluster.in(
                        1,
                        "ping",
                        "-n",
                        "-c",
                        "11",
                        "-i",
                        "0.012",
                        cluster.layout().address(2, 0))
                .outputOrFail("ping");
        double[] millis = ROUND_TRIP
                .matcher(output)
                .results()
                .mapToDouble(each -> Double.parseDouble(each.group(1)))
                .sorted()
                .toArray();
        return millis[millis.length / 2];
    }

    @Override
    public void close() {
        links.forEach(ControlSocket::close);
    }
}
