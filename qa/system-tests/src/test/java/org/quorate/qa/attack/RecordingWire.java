package org.quorate.qa.attack;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.NodeConfig;

/**
 * The network between some nodes, and somebody who records what passes and can send with any node's address. Needs no
 * rights, because every node knows the others by addresses of this wire: node {@code n} listens at 127.0.0.n, and node
 * {@code v} knows it as 127.0.v.n. What is sent there goes on to 127.0.0.n, with the source address by which node
 * {@code n} knows node {@code v}.
 */
final class RecordingWire implements AutoCloseable {
    private final int port;
    private final int nodes;
    private final Map<String, DatagramSocket> sockets = new ConcurrentHashMap<>();
    private final Map<String, List<byte[]>> recorded = new TreeMap<>();

    RecordingWire(int nodes, int port) throws IOException {
        this.port = port;
        this.nodes = nodes;
        for (int node = 1; node <= nodes; node++) {
            for (int viewer = 1; viewer <= nodes; viewer++) recorded.put(address(viewer, node), new ArrayList<>());
            bind(node);
        }
        for (int viewer = 1; viewer <= nodes; viewer++)
            for (int node = 1; node <= nodes; node++) if (viewer != node) start(viewer, node);
    }

    private static String address(int viewer, int node) {
        return "127.0." + (viewer == node ? 0 : viewer) + "." + node;
    }

    /** How {@code viewer} has to list {@code node}. */
    static NodeConfig entry(int viewer, int node) {
        return NodeConfig.of(node, "n" + node, address(viewer, node));
    }

    private void start(int from, int to) {
        DatagramSocket in = socket(from, to);
        Thread thread = new Thread(() -> forward(in, from, to), "wire-" + from + "-" + to);
        thread.setDaemon(true);
        thread.start();
    }

    private void forward(DatagramSocket in, int from, int to) {
        List<byte[]> tape = tape(from, to);
        DatagramPacket packet = new DatagramPacket(new byte[65_536], 65_536);
        while (!in.isClosed()) {
            try {
                packet.setLength(65_536);
                in.receive(packet);
                byte[] datagram = Arrays.copyOf(packet.getData(), packet.getLength());
                synchronized (tape) {
                    tape.add(datagram);
                }
                send(from, to, datagram);
            } catch (IOException e) {
                // closed, or a node is not there
            }
        }
    }

    /** Sends a datagram that seems to come from node {@code from}. */
    void send(int from, int to, byte[] datagram) {
        try {
            socket(to, from)
                    .send(new DatagramPacket(datagram, datagram.length, new InetSocketAddress("127.0.0." + to, port)));
        } catch (IOException e) {
            if (!socket(to, from).isClosed()) throw new UncheckedIOException(e);
        }
    }

    private void bind(int node) throws SocketException {
        for (int viewer = 1; viewer <= nodes; viewer++)
            if (viewer != node)
                sockets.put(
                        address(viewer, node), new DatagramSocket(new InetSocketAddress(address(viewer, node), port)));
    }

    /** Nobody has the addresses of this node any more. */
    void unplug(int node) {
        for (int viewer = 1; viewer <= nodes; viewer++)
            if (viewer != node) socket(viewer, node).close();
    }

    /** The attacker takes the addresses of a node that is off; what is sent there is not answered. */
    void occupy(int node) throws SocketException {
        bind(node);
    }

    /** What went from one node to the other so far. */
    List<byte[]> recorded(int from, int to) {
        List<byte[]> tape = tape(from, to);
        synchronized (tape) {
            return List.copyOf(tape);
        }
    }

    private List<byte[]> tape(int from, int to) {
        return of(recorded, from, to);
    }

    private DatagramSocket socket(int viewer, int node) {
        return of(sockets, viewer, node);
    }

    private static <T> T of(Map<String, T> map, int viewer, int node) {
        T found = map.get(address(viewer, node));
        if (found == null) throw new IllegalArgumentException("no wire from " + viewer + " to " + node);
        return found;
    }

    @Override
    public void close() {
        sockets.values().forEach(DatagramSocket::close);
    }
}
