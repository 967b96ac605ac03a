package org.quorate.knet.netty;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a peer's kernel for a sign of life, with a TCP connection to the address and port number of its link. Usually
 * nothing listens there, and the refusal is the answer. Unlike ICMP errors, refusals are not rate-limited; unlike echo
 * requests, they need no privilege. No data is sent.
 *
 * <p>The sockets are polled, so a probe cannot expire unread during a pause of this process. At most
 * {@value #MAX_OPEN} are open. Confined to the loop.
 */
final class HostProbes {
    private static final Logger log = LoggerFactory.getLogger(HostProbes.class);

    static final int MAX_OPEN = 256;
    private static final long POLL_MILLIS = 25;
    private static final int MAX_POLLS = 30;

    private final EventLoop loop;
    private final BiConsumer<InetAddress, InetSocketAddress> answered;
    private final Set<SocketChannel> open = new HashSet<>();

    /** Creates the probes. {@code answered} gets the local and the peer's address, never during {@link #send}. */
    HostProbes(EventLoop loop, BiConsumer<InetAddress, InetSocketAddress> answered) {
        this.loop = loop;
        this.answered = answered;
    }

    /** Starts a probe. Returns false if this host is short of sockets or ports, or forbids it. */
    boolean send(InetAddress own, InetSocketAddress peer) {
        if (open.size() >= MAX_OPEN) return false;
        Runnable answer = () -> answered.accept(own, peer);
        SocketChannel socket = null;
        try {
            socket = SocketChannel.open();
            open.add(socket);
            socket.configureBlocking(false);
            socket.bind(new InetSocketAddress(own, 0)).connect(peer);
            pollLater(socket, MAX_POLLS, answer);
            return true;
        } catch (IOException e) {
            log.debug("probe from {} to {}: {}", own, peer, e.toString());
            if (socket != null) close(socket);
            boolean refused = e instanceof ConnectException;
            if (refused) loop.execute(answer);
            return refused || isCutOff(own, peer);
        }
    }

    /** Returns whether the route or the local address is gone, so that the peer is indeed out of reach. */
    private static boolean isCutOff(InetAddress own, InetSocketAddress peer) {
        try {
            return SocketErrors.hasNoRoute(own, peer) || NetworkInterface.getByInetAddress(own) == null;
        } catch (IOException unknown) {
            return false;
        }
    }

    private void pollLater(SocketChannel socket, int polls, Runnable answer) {
        Future<?> unused = loop.schedule(() -> poll(socket, polls - 1, answer), POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll(SocketChannel socket, int pollsLeft, Runnable answer) {
        try {
            if (socket.finishConnect()) {
                answer.run();
            } else if (pollsLeft > 0) {
                pollLater(socket, pollsLeft, answer);
                return;
            }
        } catch (ConnectException refused) {
            answer.run();
        } catch (IOException e) {
            log.debug("a probe did not reach its host: {}", e.toString());
        }
        close(socket);
    }

    void close() {
        List.copyOf(open).forEach(this::close);
    }

    private void close(SocketChannel socket) {
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            log.debug("cannot close the socket of a probe", e);
        }
    }
}
