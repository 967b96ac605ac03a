package org.quorate.core.join.server;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.quorate.core.config.NodeAddition;
import org.quorate.core.join.auth.ClusterSecret;
import org.quorate.core.join.auth.ScramAuthenticator;
import org.quorate.core.join.inquiry.Replica;
import org.quorate.core.join.wire.JoinConnection;
import org.quorate.core.join.wire.JoinMessage;
import org.quorate.core.join.wire.JoinRefusal;
import org.quorate.core.join.wire.Presence;
import org.quorate.core.pki.Fingerprint;
import org.quorate.core.pki.Identity;

/** A replica's side of one connection to its join port. Used by one thread. */
final class FormationSession {
    private final FormationContext context;
    private final ClusterSecret secret;
    private final Session session;
    private final Identity identity;
    /** Whether the peer has shown the pass of the secret, so that wrong secrets from its address do not delay it. */
    private final boolean hasPass;

    FormationSession(FormationContext context, Session session, boolean hasPass) {
        this.context = context;
        this.secret = context.secret();
        this.session = session;
        this.identity = context.identity();
        this.hasPass = hasPass;
    }

    /** @param first the bytes that were read from the connection already */
    void run(byte[] first) {
        try {
            session.run(
                    () -> JoinConnection.acceptAsReplica(session.peer(), first, identity, context.random()),
                    this::converse);
        } finally {
            context.release(session.peer());
        }
    }

    private void converse(JoinConnection connection) throws IOException, Rejection {
        JoinMessage.Hello hello = Session.hello(connection, secret.cluster());
        if (hello.purpose() == JoinMessage.Purpose.INQUIRE) {
            answerInquiry(connection);
            return;
        }
        JoinContext member = context.memberFor(session.peer())
                .orElseThrow(() -> new Rejection(
                        JoinCounter.REFUSED_BUSY,
                        JoinRefusal.TRY_LATER,
                        "this replica is not a running member of a cluster yet"));
        connection.send(new JoinMessage.Welcome(
                JoinMessage.FORMAT,
                NodeAddition.API_VERSION,
                "",
                secret.cluster(),
                "", // the members' pass is made from it
                member.node(),
                member.member().directory().clock().millis()));
        JoinSession asMember = new JoinSession(member, session);
        if (hello.purpose() == JoinMessage.Purpose.MEMBER) {
            asMember.answerMember(connection);
        } else {
            authenticate(connection, connection.receive(JoinMessage.Start.class));
            asMember.welcome(connection);
            asMember.enrol(connection, Optional.empty());
        }
    }

    private void answerInquiry(JoinConnection connection) throws IOException, Rejection {
        Replica replica = context.replica();
        String own = Fingerprint.ofKey(identity.certificate());
        String key = Fingerprint.ofKey(connection
                .peer()
                .orElseThrow(() -> new Rejection(
                        JoinCounter.DROPPED_MALFORMED, JoinRefusal.MALFORMED, "an inquiry needs a certificate")));
        boolean isKnown = key.equals(own) || replica.isInRoster(key);
        if (isKnown) connection.setAuthenticated();
        else secret.prepare(); // while the peer derives its key
        connection.send(new JoinMessage.Recognized(isKnown));
        JoinMessage next = connection.receive();
        if (next instanceof JoinMessage.Start start) {
            authenticate(connection, start);
            connection.setAuthenticated();
            next = connection.receive();
        } else if (!isKnown) throw Rejection.outOfOrder();
        if (!(next instanceof JoinMessage.Present present)) throw Rejection.outOfOrder();
        Presence other = present.presence();
        if (!other.key().equals(key))
            throw new Rejection(
                    JoinCounter.DROPPED_MALFORMED,
                    JoinRefusal.MALFORMED,
                    "the presence has another key than the certificate");
        session.timeout().setKnown();
        Presence presence = replica.presence();
        if (!presence.key().equals(own))
            throw new Rejection(JoinCounter.REFUSED_BUSY, JoinRefusal.TRY_LATER, "this replica has just got a new key");
        if (!key.equals(own) || !other.join().equals(presence.join())) replica.askedBy(other);
        context.count(JoinCounter.INQUIRED);
        connection.send(new JoinMessage.Present(presence));
    }

    private void authenticate(JoinConnection connection, JoinMessage.Start start) throws IOException, Rejection {
        if (!ScramAuthenticator.isWellFormed(start)) throw Rejection.outOfOrder();
        if (!ClusterSecret.isAnnouncedBy(start))
            throw new Rejection(
                    JoinCounter.REFUSED_CREDENTIAL,
                    JoinRefusal.CREDENTIAL,
                    "the cluster " + secret.cluster() + " was started by formation and accepts no tokens or passwords;"
                            + " start the node with its secret (formation, 'quorate agent --form')");
        long wait = hasPass ? 0 : context.delay(session.source());
        if (wait > 0) throw Rejection.tooEarly(wait);
        secret.prepare();
        JoinMessage.Challenge challenge = secret.challenge(start, context.random());
        connection.send(challenge);
        JoinMessage.Proof proof = connection.receive(JoinMessage.Proof.class);
        Optional<JoinMessage.Accepted> accepted;
        try {
            accepted = secret.check(
                    start,
                    challenge,
                    proof,
                    Fingerprint.bytes(identity.certificate()),
                    session.timeout().nanosLeft());
        } catch (TimeoutException slow) {
            throw new Rejection(
                    JoinCounter.DROPPED_LATE, JoinRefusal.TRY_LATER, "this replica is still deriving its key");
        }
        if (accepted.isEmpty()) {
            context.failed(session.source());
            throw new Rejection(JoinCounter.REFUSED_CREDENTIAL, JoinRefusal.CREDENTIAL, "the secret was refused");
        }
        connection.send(accepted.get());
    }
}
