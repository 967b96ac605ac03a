package org.quorate.core.join.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.join.auth.ClusterSecret;
import org.quorate.core.join.auth.Pass;
import org.quorate.core.join.inquiry.Inquirer;
import org.quorate.core.join.inquiry.Replica;
import org.quorate.core.system.Resources;
import org.quorate.core.system.ServiceLoop;

/**
 * The join port of a replica, open for its whole life. It always answers inquiries. While the node runs, it also admits
 * replicas that prove the secret, and sends the configuration to members.
 *
 * <p>Members, replicas with the secret, and strangers each have their own threads and limits, so that neither strangers
 * nor long joins keep a member out. A {@link Pass} chooses among them. Thread-safe.
 */
public final class FormationPort implements AutoCloseable {
    private static final int BACKLOG = 256;
    /** For those with a pass. All replicas may be on one machine, and so have one source. */
    private static final JoinLimits RESERVED =
            new JoinLimits(8, 64, 72, Inquirer.TIMEOUT, JoinLimits.USUAL.sessionTimeout());

    private final JoinCounters counters = new JoinCounters();
    private final FormationContext context;
    private final InetSocketAddress address;
    private final ScheduledThreadPoolExecutor timeouts;
    private final Lane members;
    private final Lane replicas;
    private final Lane strangers;
    private final Lobby lobby;
    private final Thread acceptor;
    private volatile boolean closed;

    private FormationPort(
            ServerSocketChannel port, ClusterSecret secret, Replica replica, Duration login, ThreadFactory threads)
            throws IOException {
        Duration session = RESERVED.sessionTimeout();
        this.context = new FormationContext(secret, replica, RESERVED.withTimes(login, session), counters);
        this.address = (InetSocketAddress) port.getLocalAddress();
        this.timeouts = new ScheduledThreadPoolExecutor(1, threads);
        this.timeouts.setRemoveOnCancelPolicy(true);
        this.members = new Lane(context.limits(), counters, timeouts, threads);
        this.replicas = new Lane(context.limits(), counters, timeouts, threads);
        this.strangers = new Lane(JoinLimits.USUAL.withTimes(login, session), counters, timeouts, threads);
        this.acceptor = threads.newThread(this::acceptAll);
        this.lobby = new Lobby(port, login, counters, this::take);
    }

    /**
     * Opens the port. It answers at once, so {@code replica} has to be ready.
     *
     * @param bind address and port; port 0 for any free one
     * @param threads creates all threads: 2, and up to 24 for connections
     * @throws ClusterException with {@link Code#PORT_BUSY} if the port cannot be opened
     */
    public static FormationPort open(
            InetSocketAddress bind, ClusterSecret secret, Replica replica, ThreadFactory threads) {
        return bind(bind).open(secret, replica, Inquirer.TIMEOUT, threads);
    }

    /**
     * Takes the port without answering yet, for a replica whose name or address depends on the port that it gets.
     *
     * @throws ClusterException with {@link Code#PORT_BUSY} if the port cannot be opened
     */
    public static Bound bind(InetSocketAddress bind) {
        ServerSocketChannel port = null;
        try {
            port = ServerSocketChannel.open();
            port.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            port.socket().bind(bind, BACKLOG);
            return new Bound(port);
        } catch (IOException refused) {
            if (port != null) Resources.closeQuietly(port);
            throw JoinServer.busy("join", bind, refused);
        }
    }

    /** A port that is taken but does not answer yet. Either open it or close it. */
    public static final class Bound implements AutoCloseable {
        private final ServerSocketChannel port;

        private Bound(ServerSocketChannel port) {
            this.port = port;
        }

        /** Returns the bound address. */
        public InetSocketAddress address() {
            return (InetSocketAddress) port.socket().getLocalSocketAddress();
        }

        /**
         * Begins to answer.
         *
         * @param login the time that a peer has to prove itself, usually {@link Inquirer#TIMEOUT}
         */
        public FormationPort open(ClusterSecret secret, Replica replica, Duration login, ThreadFactory threads) {
            FormationPort opened = null;
            boolean done = false;
            try {
                opened = new FormationPort(port, secret, replica, login, threads);
                opened.timeouts.prestartCoreThread(); // creating a thread later could fail
                opened.acceptor.start();
                done = true;
                return opened;
            } catch (IOException refused) {
                throw JoinServer.busy("join", address(), refused);
            } finally {
                if (!done) {
                    close();
                    if (opened != null) {
                        opened.timeouts.shutdownNow();
                        opened.lobby.close();
                    }
                }
            }
        }

        @Override
        public void close() {
            Resources.closeQuietly(port);
        }
    }

    /**
     * Admits joins and answers {@code renew} through {@code member} from now on.
     *
     * @throws ClusterException if its directory contains no complete node with a certificate
     */
    public void serve(JoinMember member) {
        context.serve(new JoinContext(member, context.limits(), counters, true));
    }

    /** Ends {@link #serve}, and closes the connections of joins and renewals. Does not block. Idempotent. */
    public void stopServing() {
        context.stopServing();
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return address;
    }

    /** Returns all counters since the start by name. */
    public Map<String, Long> counters() {
        return counters.all();
    }

    private void acceptAll() {
        try {
            new ServiceLoop("the join port " + address, () -> closed).run(lobby::step);
        } finally {
            lobby.close();
        }
    }

    private void take(Socket peer, byte[] first, Duration ago) {
        Lane lane = strangers;
        try {
            InetSocketAddress own = (InetSocketAddress) peer.getLocalSocketAddress();
            String hello = new String(first, StandardCharsets.ISO_8859_1);
            String cluster = context.replica().presence().cluster();
            boolean hasSecret = context.secret().acceptedPasses(own).stream().anyMatch(hello::contains);
            if (!cluster.isEmpty() && hello.contains(Pass.ofMembers(cluster, own))) lane = members;
            else if (hasSecret) lane = replicas;
            lane.take(
                    peer,
                    ago,
                    (socket, source, timeout) -> new FormationSession(
                                    context, new Session(socket, source, timeout, counters), hasSecret)
                            .run(first));
        } catch (RuntimeException | Error failed) {
            Resources.closeQuietly(peer);
            throw failed;
        }
    }

    /** Closes the port and all connections. Waits briefly for their threads. Idempotent. */
    @Override
    public void close() {
        closed = true;
        lobby.wakeUp();
        List<Lane> lanes = List.of(members, replicas, strangers);
        lanes.forEach(Lane::stop);
        timeouts.shutdownNow();
        try {
            acceptor.join(TimeUnit.SECONDS.toMillis(Lane.END_SECONDS));
            for (Lane each : lanes) each.awaitEnd();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
