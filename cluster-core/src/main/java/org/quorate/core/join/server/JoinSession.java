package org.quorate.core.join.server;

import java.io.IOException;
import java.net.Socket;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.quorate.ClusterException;
import org.quorate.core.config.NodeAddition;
import org.quorate.core.config.Problem;
import org.quorate.core.files.StoredConfig;
import org.quorate.core.join.auth.ScramAuthenticator;
import org.quorate.core.join.auth.ScramServer;
import org.quorate.core.join.wire.JoinConnection;
import org.quorate.core.join.wire.JoinConnection.InvalidMessage;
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
    private static final String INTERNAL_ERROR = "internal error of the member; see its log";

    private final JoinContext context;
    private final Socket peer;
    private final String source;
    private final SessionTimeout timeout;
    private final Identity identity;
    /** Whether the peer is authenticated. Other peers get no details of errors. */
    private boolean authenticated;

    JoinSession(JoinContext context, Socket peer, String source, SessionTimeout timeout) {
        this.context = context;
        this.peer = peer;
        this.source = source;
        this.timeout = timeout;
        this.identity = context.identity();
    }

    /** Ends the session with an answer to the peer. */
    private static final class Rejection extends Exception {
        private static final long serialVersionUID = 1L;
        private final JoinCounter counter;
        private final transient Refused answer;

        Rejection(JoinCounter counter, Refused answer) {
            super(answer.message());
            this.counter = counter;
            this.answer = answer;
        }

        Rejection(JoinCounter counter, JoinRefusal reason, String message) {
            this(counter, Refused.of(reason, message));
        }
    }

    void run() {
        JoinConnection connection;
        try {
            connection = JoinConnection.accept(
                    peer, identity, context::couldBeMember, context.member().random());
        } catch (IOException refused) {
            context.count(timeout.hasExpired() ? JoinCounter.DROPPED_LATE : JoinCounter.DROPPED_TLS);
            return;
        }
        try {
            converse(connection);
            connection.end();
        } catch (InvalidMessage wrong) {
            context.count(JoinCounter.DROPPED_MALFORMED);
            LOG.debug("dropped a connection to the join port: {}", wrong.getMessage());
            answer(connection, Refused.of(JoinRefusal.MALFORMED, String.valueOf(wrong.getMessage())));
        } catch (IOException ended) {
            context.count(timeout.hasExpired() ? JoinCounter.DROPPED_LATE : JoinCounter.DROPPED_ENDED);
        } catch (Rejection rejection) {
            context.count(rejection.counter);
            LOG.debug("refused a request on the join port: {}", rejection.getMessage());
            answer(connection, rejection.answer);
        } catch (ClusterException failed) {
            context.count(JoinCounter.FAILED);
            LOG.warn("a join failed: {}", failed.getMessage());
            answer(
                    connection,
                    Refused.of(
                            JoinRefusal.FAILED, authenticated ? String.valueOf(failed.getMessage()) : INTERNAL_ERROR));
        } catch (RuntimeException | VirtualMachineError | LinkageError broken) {
            context.count(JoinCounter.FAILED);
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

    private void converse(JoinConnection connection) throws IOException, Rejection {
        JoinMessage.Hello hello = connection.receive(JoinMessage.Hello.class);
        if (hello.format() != JoinMessage.FORMAT || hello.api() < NodeAddition.API_VERSION - 1)
            throw new Rejection(
                    JoinCounter.REFUSED_VERSION,
                    JoinRefusal.VERSION,
                    "this member supports version " + NodeAddition.API_VERSION + " of the join protocol in format "
                            + JoinMessage.FORMAT + ", the other node version " + hello.api() + " in format "
                            + hello.format() + "; install the same software version on both");
        if (context.isOtherCluster(hello.cluster()))
            throw new Rejection(
                    JoinCounter.REFUSED_CLUSTER,
                    JoinRefusal.WRONG_CLUSTER,
                    "this node belongs to another cluster, " + context.cluster());
        connection.send(new JoinMessage.Welcome(
                JoinMessage.FORMAT,
                NodeAddition.API_VERSION,
                "", // unauthenticated peers need not know the software version
                context.cluster(),
                Fingerprint.of(context.authority()),
                context.node(),
                context.member().clock().millis()));
        if (hello.purpose() == Purpose.MEMBER) answerMember(connection);
        else join(connection);
    }

    private void answerMember(JoinConnection connection) throws IOException, Rejection {
        JoinMessage question = connection.receive();
        Optional<X509Certificate> shown = connection.peer();
        if (shown.isEmpty()) throw unknown();
        authenticated = true;
        timeout.set(context.limits().sessionTimeout());
        if (!(question instanceof JoinMessage.Renew)) throw outOfOrder();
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

    private static Rejection outOfOrder() {
        return new Rejection(JoinCounter.DROPPED_MALFORMED, JoinRefusal.MALFORMED, "unexpected message");
    }

    private void join(JoinConnection connection) throws IOException, Rejection {
        Optional<String> token = authenticate(connection);
        authenticated = true;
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
        if (!ScramAuthenticator.isWellFormed(start)) throw outOfOrder();
        Optional<String> token = ScramAuthenticator.token(start);
        long wait = context.beginAttempt(source, token.isEmpty());
        if (wait > 0) {
            long millis = Duration.ofNanos(wait).toMillis() + 1;
            throw new Rejection(
                    JoinCounter.REFUSED_TOO_EARLY,
                    new Refused(
                            JoinRefusal.TRY_LATER,
                            "too many attempts have failed; try again in " + (millis + 999) / 1000 + " s",
                            millis,
                            List.of()));
        }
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
