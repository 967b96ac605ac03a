package org.quorate.core.join.server;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.system.ServiceLoop;

/**
 * The join port of a member. Adds nodes to the cluster, and sends the current configuration and key to members that
 * missed a change. {@link JoinLimits} bounds all resources. Thread-safe.
 */
public final class JoinServer implements AutoCloseable {
    /** The default TCP port. It lies next to the UDP ports of the links, 5405 and up, and the port of qnetd, 5403. */
    public static final int DEFAULT_PORT = 5404;

    private static final int BACKLOG = 64;
    private static final long END_SECONDS = 5;

    private final ServerSocket socket;
    private final JoinLimits limits;
    private final JoinCounters counters;
    private final Handler handler;
    private final ConnectionLimit sources;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final ThreadPoolExecutor sessions;
    /** Only closes sockets, so it is never late. */
    private final ScheduledThreadPoolExecutor timeouts;

    private final Thread acceptor;
    private volatile boolean closed;

    /** Serves one connection, on a thread that may block. */
    interface Handler {
        void serve(Socket peer, String source, SessionTimeout timeout);
    }

    private JoinServer(
            ServerSocket socket, JoinLimits limits, JoinCounters counters, Handler handler, ThreadFactory threads) {
        this.socket = socket;
        this.limits = limits;
        this.counters = counters;
        this.handler = handler;
        this.sources = new ConnectionLimit(limits.perSource());
        this.sessions = new ThreadPoolExecutor(
                limits.sessions(),
                limits.sessions(),
                30,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(limits.waiting()),
                threads);
        this.sessions.allowCoreThreadTimeOut(true);
        this.timeouts = new ScheduledThreadPoolExecutor(1, threads);
        this.timeouts.setRemoveOnCancelPolicy(true);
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
        JoinContext context = new JoinContext(member, limits, counters);
        return start(
                bound("join", bind),
                limits,
                counters,
                (peer, source, timeout) -> new JoinSession(context, peer, source, timeout).run(),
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
            ServerSocket socket, JoinLimits limits, JoinCounters counters, Handler handler, ThreadFactory threads) {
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
            throw new ClusterException(
                    Code.PORT_BUSY,
                    "cannot open the " + purpose + " port " + bind + " (" + refused.getMessage()
                            + "); stop the process that uses it or choose another port",
                    refused);
        } finally {
            if (!done && socket != null) close(socket);
        }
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
        new ServiceLoop("the join port " + address(), () -> closed).run(() -> take(socket.accept()));
    }

    private void take(Socket peer) {
        String source = ConnectionLimit.source(peer.getInetAddress());
        if (!sources.begin(source, System.nanoTime())) {
            counters.add(JoinCounter.REFUSED_BUSY);
            close(peer);
            return;
        }
        SessionTimeout timeout = new SessionTimeout(peer, timeouts, () -> sources.refund(source));
        boolean taken = false;
        try {
            open.add(peer);
            timeout.set(limits.loginTimeout());
            sessions.execute(() -> runSession(peer, source, timeout));
            taken = true;
            counters.add(JoinCounter.ACCEPTED);
        } catch (RejectedExecutionException full) {
            counters.add(JoinCounter.REFUSED_BUSY);
        } finally {
            if (!taken) end(peer, source, timeout); // also if no thread could be created
        }
    }

    private void runSession(Socket peer, String source, SessionTimeout timeout) {
        try {
            handler.serve(peer, source, timeout);
        } finally {
            end(peer, source, timeout);
        }
    }

    private void end(Socket peer, String source, SessionTimeout timeout) {
        timeout.cancel();
        close(peer);
        open.remove(peer);
        sources.end(source);
    }

    private static void close(Closeable peer) {
        try {
            peer.close();
        } catch (IOException gone) {
            // closed anyway
        }
    }

    /** Closes all connections and the port. Waits at most 10 s. Idempotent. */
    @Override
    public void close() {
        closed = true;
        close(socket);
        open.forEach(JoinServer::close);
        sessions.shutdownNow();
        timeouts.shutdownNow();
        try {
            sessions.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
            acceptor.join(TimeUnit.SECONDS.toMillis(END_SECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
