package org.quorate.core.join.server;

import java.io.IOException;
import java.net.Socket;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.quorate.core.config.NodeAddition;
import org.quorate.core.config.Problem;
import org.quorate.core.files.StoredConfig;
import org.quorate.core.join.auth.ClusterSecret;
import org.quorate.core.join.auth.ScramAuthenticator;
import org.quorate.core.join.auth.ScramServer;
import org.quorate.core.join.wire.JoinConnection;
import org.quorate.core.join.wire.JoinMessage;
import org.quorate.core.join.wire.JoinMessage.Purpose;
import org.quorate.core.join.wire.JoinMessage.Refused;
import org.quorate.core.join.wire.JoinRefusal;
import org.quorate.core.join.wire.ProbeReport;
import org.quorate.core.join.wire.Secret;
import org.quorate.core.pki.CertificateRequest;
import org.quorate.core.pki.Fingerprint;
import org.quorate.core.pki.Identity;
import org.quorate.core.pki.Pem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The member's side of one connection to the join port. Used by one thread. */
final class JoinSession {
    private static final Logger LOG = LoggerFactory.getLogger(JoinSession.class);
    private static final String CREDENTIAL_REFUSED =
            "the password or token was refused: it is wrong, expired or already used";

    private final JoinContext context;
    private final Session session;
    private final Socket peer;
    private final String source;
    private final SessionTimeout timeout;
    private final Identity identity;

    JoinSession(JoinContext context, Session session) {
        this.context = context;
        this.session = session;
        this.peer = session.peer();
        this.source = session.source();
        this.timeout = session.timeout();
        this.identity = context.identity();
    }

    void run() {
        session.run(
                () -> JoinConnection.accept(
                        peer,
                        identity,
                        context::couldBeMember,
                        context.member().directory().random()),
                this::converse);
    }

    private void converse(JoinConnection connection) throws IOException, Rejection {
        JoinMessage.Hello hello = Session.hello(connection, context.cluster());
        if (hello.purpose() == Purpose.INQUIRE) throw noFormation();
        welcome(connection);
        if (hello.purpose() == Purpose.MEMBER) answerMember(connection);
        else enrol(connection, authenticate(connection));
    }

    private Rejection noFormation() {
        return new Rejection(
                JoinCounter.REFUSED_CREDENTIAL,
                JoinRefusal.OTHER,
                "the cluster " + context.cluster()
                        + " was not started by formation and has no secret; join it with a token or password");
    }

    void welcome(JoinConnection connection) throws IOException {
        connection.send(new JoinMessage.Welcome(
                JoinMessage.FORMAT,
                NodeAddition.API_VERSION,
                "", // unauthenticated peers need not know the software version
                context.cluster(),
                Fingerprint.of(context.authority()),
                context.node(),
                context.member().directory().clock().millis()));
    }

    void answerMember(JoinConnection connection) throws IOException, Rejection {
        JoinMessage question = connection.receive();
        Optional<X509Certificate> shown = connection.peer();
        // The port of a replica accepts any certificate in the handshake.
        if (shown.isEmpty() || (context.isFormation() && !context.couldBeMember(shown.get()))) throw unknown();
        session.setAuthenticated();
        timeout.set(context.limits().sessionTimeout());
        if (!(question instanceof JoinMessage.Renew)) throw Rejection.outOfOrder();
        StoredConfig.WithKey current = context.member().admission().configWithKey();
        try (Secret key = Secret.of(current.key())) {
            StoredConfig config = current.config();
            if (!JoinContext.isMember(config, shown.get()))
                throw context.isRemoved(shown.get()) ? removed() : unknown();
            timeout.setKnown();
            String conf = config.text();
            String roster = config.rosterText();
            connection.send(new JoinMessage.Current(
                    conf,
                    key,
                    Members.of(config, context.node()),
                    conf.length() + roster.length() > JoinMessage.Current.MAX_TEXT_CHARS ? "" : roster));
        }
        context.count(JoinCounter.RENEWED);
    }

    private static Rejection removed() {
        return new Rejection(
                JoinCounter.REFUSED_CERTIFICATE,
                JoinRefusal.NOT_A_MEMBER,
                "the node with this certificate was removed from the cluster");
    }

    /** Reveals nothing: this member cannot tell whether the node was removed. */
    private static Rejection unknown() {
        return new Rejection(
                JoinCounter.REFUSED_CERTIFICATE,
                JoinRefusal.FAILED,
                "this member does not know the key of the certificate");
    }

    /** Checks and admits a node that has authenticated, with {@code token} or otherwise. */
    void enrol(JoinConnection connection, Optional<String> token) throws IOException, Rejection {
        session.setAuthenticated();
        connection.setAuthenticated();
        timeout.set(context.limits().sessionTimeout());
        connection.setReadTimeout(context.limits().sessionTimeout());
        var request = connection.receive(JoinMessage.Check.class).request();
        PublicKey key = CertificateRequest.key(request.certificateRequest())
                .orElseThrow(() -> new Rejection(
                        JoinCounter.DROPPED_MALFORMED,
                        JoinRefusal.MALFORMED,
                        "the certificate request is damaged or not signed with its own key"));
        Enrolment enrolment = new Enrolment(context, request, key, token, peer.getInetAddress());
        if (!enrolment.isCredentialValid()) throw badCredential();
        context.attemptSucceeded(source, token.isEmpty());
        timeout.setKnown();
        List<Problem> problems = enrolment.check();
        boolean blocked = problems.stream().anyMatch(Problem::isError);
        try (Enrolment.Probing probing = blocked ? Enrolment.Probing.NONE : enrolment.probe()) {
            connection.send(new JoinMessage.Checked(problems, probing.plan()));
            if (blocked) {
                context.count(JoinCounter.REFUSED_CHECKS);
                return;
            }
            JoinMessage.Commit commit = connection.receive(JoinMessage.Commit.class);
            if (!commit.unusable().isEmpty() && !request.node().force()) throw unusable(commit.unusable());
        }
        admit(connection, enrolment);
    }

    private static Rejection unusable(List<ProbeReport> reports) {
        List<Problem> problems = reports.stream()
                .map(report -> Problem.of(Problem.Code.LINK_UNREACHABLE, false, report.message()))
                .toList();
        return new Rejection(
                JoinCounter.REFUSED_CHECKS, new Refused(JoinRefusal.CHECKS, "some links are unusable", 0, problems));
    }

    /** Returns the number of the token that authenticated the joining node; empty for the password. */
    private Optional<String> authenticate(JoinConnection connection) throws IOException, Rejection {
        JoinMessage.Start start = connection.receive(JoinMessage.Start.class);
        if (!ScramAuthenticator.isWellFormed(start)) throw Rejection.outOfOrder();
        if (ClusterSecret.isAnnouncedBy(start)) throw noFormation();
        Optional<String> token = ScramAuthenticator.token(start);
        long wait = context.beginAttempt(source, token.isEmpty());
        if (wait > 0) throw Rejection.tooEarly(wait);
        byte[] binding = Fingerprint.bytes(identity.certificate());
        context.deleteCredentialsOfRemoved();
        ScramServer proof = context.authenticator().challenge(start, binding);
        connection.send(proof.challenge());
        Optional<JoinMessage.Accepted> accepted = proof.check(connection.receive(JoinMessage.Proof.class));
        if (accepted.isEmpty()) throw badCredential();
        connection.send(accepted.get());
        return token;
    }

    private static Rejection badCredential() {
        return new Rejection(JoinCounter.REFUSED_CREDENTIAL, JoinRefusal.CREDENTIAL, CREDENTIAL_REFUSED);
    }

    private void admit(JoinConnection connection, Enrolment enrolment) throws IOException, Rejection {
        if (!enrolment.useCredential()) throw badCredential();
        Enrolment.Result result = enrolment.admit();
        if (result.outcome() instanceof Admission.Outcome.Refused refused)
            throw new Rejection(
                    JoinCounter.REFUSED_CHECKS,
                    new Refused(JoinRefusal.CHECKS, "the cluster refused the node", 0, refused.problems()));
        Admission.Outcome.Admitted admitted = (Admission.Outcome.Admitted) result.outcome();
        context.count(JoinCounter.ADMITTED);
        StoredConfig.WithKey current = context.member().admission().configWithKey();
        byte[] authorityKey = Pem.of(result.signer().key());
        try (Secret key = Secret.of(current.key());
                Secret signing = Secret.of(authorityKey)) {
            connection.send(new JoinMessage.Admitted(
                    current.config().text(),
                    key,
                    Pem.string(context.authority()),
                    signing,
                    Pem.string(result.certificate()),
                    Members.of(current.config(), context.node()),
                    admitted.warnings(),
                    admitted.phase()));
        } finally {
            Arrays.fill(authorityKey, (byte) 0);
        }
        String fingerprint = Fingerprint.of(result.certificate());
        if (connection.receive(JoinMessage.Finished.class).joined()) {
            enrolment.deleteToken();
            context.count(JoinCounter.CONFIRMED);
            LOG.info("a node has joined; its certificate is {}", fingerprint);
        } else {
            context.count(JoinCounter.FAILED);
            LOG.warn("a node could not complete its join and is removed again; its certificate is {}", fingerprint);
            context.member().admission().withdraw(fingerprint);
        }
    }
}
