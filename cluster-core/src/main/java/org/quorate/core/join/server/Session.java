package org.quorate.core.join.server;

import java.io.IOException;
import java.net.Socket;
import org.quorate.ClusterException;
import org.quorate.core.config.NodeAddition;
import org.quorate.core.join.wire.JoinConnection;
import org.quorate.core.join.wire.JoinConnection.InvalidMessage;
import org.quorate.core.join.wire.JoinMessage;
import org.quorate.core.join.wire.JoinMessage.Refused;
import org.quorate.core.join.wire.JoinRefusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection to a join port: runs its conversation, and counts and answers whatever ends it. Used by one thread. */
final class Session {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final String INTERNAL_ERROR = "internal error of the member; see its log";

    private final Socket peer;
    private final String source;
    private final SessionTimeout timeout;
    private final JoinCounters counters;
    /** Whether the peer is authenticated. Other peers get no details of errors. */
    private boolean authenticated;

    Session(Socket peer, String source, SessionTimeout timeout, JoinCounters counters) {
        this.peer = peer;
        this.source = source;
        this.timeout = timeout;
        this.counters = counters;
    }

    /** Makes the TLS handshake. */
    interface Handshake {
        JoinConnection run() throws IOException;
    }

    /** Exchanges the messages. */
    interface Conversation {
        void run(JoinConnection connection) throws IOException, Rejection;
    }

    Socket peer() {
        return peer;
    }

    String source() {
        return source;
    }

    SessionTimeout timeout() {
        return timeout;
    }

    void setAuthenticated() {
        authenticated = true;
    }

    void run(Handshake handshake, Conversation conversation) {
        JoinConnection connection;
        try {
            connection = handshake.run();
        } catch (IOException refused) {
            counters.add(timeout.hasExpired() ? JoinCounter.DROPPED_LATE : JoinCounter.DROPPED_TLS);
            return;
        }
        try {
            conversation.run(connection);
            connection.end();
        } catch (InvalidMessage wrong) {
            counters.add(JoinCounter.DROPPED_MALFORMED);
            LOG.debug("dropped a connection to the join port: {}", wrong.getMessage());
            answer(connection, Refused.of(JoinRefusal.MALFORMED, String.valueOf(wrong.getMessage())));
        } catch (IOException ended) {
            counters.add(timeout.hasExpired() ? JoinCounter.DROPPED_LATE : JoinCounter.DROPPED_ENDED);
        } catch (Rejection rejection) {
            counters.add(rejection.counter);
            LOG.debug("refused a request on the join port: {}", rejection.getMessage());
            answer(connection, rejection.answer);
        } catch (ClusterException failed) {
            counters.add(JoinCounter.FAILED);
            LOG.warn("a join failed: {}", failed.getMessage());
            answer(
                    connection,
                    Refused.of(
                            JoinRefusal.FAILED, authenticated ? String.valueOf(failed.getMessage()) : INTERNAL_ERROR));
        } catch (RuntimeException | VirtualMachineError | LinkageError broken) {
            counters.add(JoinCounter.FAILED);
            LOG.error("internal error on the join port", broken);
            answer(connection, Refused.of(JoinRefusal.FAILED, INTERNAL_ERROR));
        } finally {
            connection.close(); // a try-with-resources statement would close the connection before the answer
        }
    }

    private static void answer(JoinConnection connection, Refused refused) {
        try {
            connection.send(refused);
            connection.end();
        } catch (IOException gone) {
            // the peer is gone
        }
    }

    /** Receives the first message, and refuses other versions and peers that expect another cluster. */
    static JoinMessage.Hello hello(JoinConnection connection, String cluster) throws IOException, Rejection {
        JoinMessage.Hello hello = connection.receive(JoinMessage.Hello.class);
        if (hello.format() != JoinMessage.FORMAT || hello.api() < NodeAddition.API_VERSION - 1)
            throw new Rejection(
                    JoinCounter.REFUSED_VERSION,
                    JoinRefusal.VERSION,
                    "this member supports version " + NodeAddition.API_VERSION + " of the join protocol in format "
                            + JoinMessage.FORMAT + ", the other node version " + hello.api() + " in format "
                            + hello.format() + "; install the same software version on both");
        if (!hello.cluster().isEmpty() && !hello.cluster().equals(cluster))
            throw new Rejection(
                    JoinCounter.REFUSED_CLUSTER,
                    JoinRefusal.WRONG_CLUSTER,
                    "this node belongs to another cluster, " + cluster);
        return hello;
    }
}
