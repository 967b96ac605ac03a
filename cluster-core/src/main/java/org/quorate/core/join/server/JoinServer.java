package org.quorate.core.join.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.system.Resources;
import org.quorate.core.system.ServiceLoop;

/**
 * The join port of a member. Adds nodes to the cluster, and sends the current configuration and key to members that
 * missed a change. {@link JoinLimits} bounds all resources. Thread-safe.
 */
public final class JoinServer implements AutoCloseable {
    /** The default TCP port. It lies next to the UDP ports of the links, 5405 and up, and the port of qnetd, 5403. */
    public static final int DEFAULT_PORT = 5404;

    private static final int BACKLOG = 64;

    private final ServerSocket socket;
    private final JoinCounters counters;
    private final Lane.Handler handler;
    private final Lane lane;
    /** Only closes sockets, so it is never late. */
    private final ScheduledThreadPoolExecutor timeouts;

    private final Thread acceptor;
    private volatile boolean closed;

    private JoinServer(
            ServerSocket socket,
            JoinLimits limits,
            JoinCounters counters,
            Lane.Handler handler,
            ThreadFactory threads) {
        this.socket = socket;
        this.counters = counters;
        this.handler = handler;
        this.timeouts = new ScheduledThreadPoolExecutor(1, threads);
        this.timeouts.setRemoveOnCancelPolicy(true);
        this.lane = new Lane(limits, counters, timeouts, threads);
        this.acceptor = threads.newThread(this::acceptAll);
    }

    /**
     * Opens the join port of {@code member}.
     *
     * @param bind address and port; port 0 for any free one
     * @param threads creates all threads, 10 at most
     * @throws ClusterException with {@link Code#PORT_BUSY} if the port cannot be opened; or if the directory contains
     * no complete node with a certificate
     */
    public static JoinServer start(
            JoinMember member, InetSocketAddress bind, JoinLimits limits, ThreadFactory threads) {
        JoinCounters counters = new JoinCounters();
        JoinContext context = new JoinContext(member, limits, counters, false);
        return start(
                bound("join", bind),
                limits,
                counters,
                (peer, source, timeout) -> new JoinSession(context, new Session(peer, source, timeout, counters)).run(),
                threads);
    }

    /** Opens the setup port of an arbiter, on which clusters exchange a token for a certificate. */
    public static JoinServer start(ArbiterTokens tokens, InetSocketAddress bind, ThreadFactory threads) {
        JoinCounters counters = new JoinCounters();
        return start(
                bound("setup", bind),
                JoinLimits.USUAL,
                counters,
                (peer, source, timeout) -> counters.add(tokens.serve(peer, timeout)),
                threads);
    }

    private static JoinServer start(
            ServerSocket socket,
            JoinLimits limits,
            JoinCounters counters,
            Lane.Handler handler,
            ThreadFactory threads) {
        JoinServer server = new JoinServer(socket, limits, counters, handler, threads);
        boolean done = false;
        try {
            server.timeouts.prestartCoreThread(); // creating a thread later could fail
            server.acceptor.start();
            done = true;
            return server;
        } finally {
            if (!done) server.close();
        }
    }

    private static ServerSocket bound(String purpose, InetSocketAddress bind) {
        ServerSocket socket = null;
        boolean done = false;
        try {
            socket = new ServerSocket();
            socket.setReuseAddress(true);
            socket.bind(bind, BACKLOG);
            done = true;
            return socket;
        } catch (IOException refused) {
            throw busy(purpose, bind, refused);
        } finally {
            if (!done && socket != null) Resources.closeQuietly(socket);
        }
    }

    static ClusterException busy(String purpose, InetSocketAddress bind, IOException refused) {
        return new ClusterException(
                Code.PORT_BUSY,
                "cannot open the " + purpose + " port " + bind + " (" + refused.getMessage()
                        + "); stop the process that uses it or choose another port",
                refused);
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    /** Returns all counters since the start by name. */
    public Map<String, Long> counters() {
        return counters.all();
    }

    /** Returns the numbers of refused and dropped connections by reason, without zeros. */
    public Map<String, Long> refusals() {
        return counters.refusals();
    }

    private void acceptAll() {
        new ServiceLoop("the join port " + address(), () -> closed)
                .run(() -> lane.take(socket.accept(), Duration.ZERO, handler));
    }

    /** Closes all connections and the port. Waits at most 10 s. Idempotent. */
    @Override
    public void close() {
        closed = true;
        Resources.closeQuietly(socket);
        lane.stop();
        timeouts.shutdownNow();
        try {
            lane.awaitEnd();
            acceptor.join(TimeUnit.SECONDS.toMillis(Lane.END_SECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
