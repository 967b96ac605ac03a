package org.quorate.core.join.server;

import java.io.IOException;
import java.net.Socket;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import org.quorate.ClusterException;
import org.quorate.core.config.NodeAddition;
import org.quorate.core.files.DataDirectory;
import org.quorate.core.join.auth.JoinToken;
import org.quorate.core.join.auth.PasswordFile;
import org.quorate.core.join.auth.ScramAuthenticator;
import org.quorate.core.join.auth.ScramServer;
import org.quorate.core.join.auth.TokenFile;
import org.quorate.core.join.wire.JoinConnection;
import org.quorate.core.join.wire.JoinConnection.InvalidMessage;
import org.quorate.core.join.wire.JoinMessage;
import org.quorate.core.join.wire.JoinRefusal;
import org.quorate.core.pki.ArbiterAuthority;
import org.quorate.core.pki.CertificateRequest;
import org.quorate.core.pki.Fingerprint;
import org.quorate.core.pki.Pem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one-time tokens of an arbiter, and its side of their exchange for a certificate. A token is for one cluster name,
 * so that no cluster can pose as another. Both sides prove that they know the token, as in a join. Thread-safe.
 */
public final class ArbiterTokens {
    private static final Logger LOG = LoggerFactory.getLogger(ArbiterTokens.class);
    private static final String WRONG_TOKEN =
            "the token is wrong, expired or already used; create one with createToken or 'quorate qnetd token'";

    private final ArbiterAuthority authority;
    private final ArbiterClusters clusters;
    private final TokenFile tokens;
    private final ScramAuthenticator authenticator;
    private final Clock clock;
    private final SecureRandom random;

    /** Keeps the tokens in {@code directory}. */
    public ArbiterTokens(ArbiterAuthority authority, ArbiterClusters clusters, DataDirectory directory) {
        this.clock = directory.clock();
        this.random = directory.random();
        this.authority = authority;
        this.clusters = clusters;
        this.tokens = new TokenFile(directory);
        byte[] secret = new byte[32];
        random.nextBytes(secret);
        this.authenticator = new ScramAuthenticator(new PasswordFile(directory), tokens, secret, random);
    }

    /** Creates a token for {@code cluster} and writes its verifier to disk. */
    public String create(String cluster, Duration validity) {
        try (JoinToken token = tokens.issue(validity, ArbiterAuthority.checkedName(cluster))) {
            return token.text();
        }
    }

    /** Serves one connection and returns how it ended. */
    JoinCounter serve(Socket peer, SessionTimeout timeout) {
        try (JoinConnection connection = JoinConnection.accept(peer, authority.server(), shown -> false, random)) {
            JoinCounter outcome = converse(connection, timeout);
            connection.end();
            return outcome;
        } catch (InvalidMessage wrong) {
            return JoinCounter.DROPPED_MALFORMED;
        } catch (IOException ended) {
            return timeout.hasExpired() ? JoinCounter.DROPPED_LATE : JoinCounter.DROPPED_ENDED;
        } catch (RuntimeException failed) {
            LOG.warn("could not issue a certificate", failed);
            return JoinCounter.FAILED;
        }
    }

    private JoinCounter converse(JoinConnection connection, SessionTimeout timeout) throws IOException {
        String cluster = connection.receive(JoinMessage.Hello.class).cluster();
        connection.send(new JoinMessage.Welcome(
                JoinMessage.FORMAT,
                NodeAddition.API_VERSION,
                "",
                cluster,
                Fingerprint.of(authority.certificate()),
                "arbiter",
                clock.millis()));
        Optional<String> token = authenticate(connection);
        if (token.isEmpty()) return refuse(connection, WRONG_TOKEN);
        timeout.setKnown();
        JoinMessage.Certify wanted = connection.receive(JoinMessage.Certify.class);
        String intended = tokens.subject(token.get());
        if (!intended.isEmpty() && !intended.equals(cluster))
            return refuse(connection, "the token is for the cluster " + intended + "; create one for " + cluster);
        boolean isPreview = wanted.request().isEmpty();
        Optional<PublicKey> key = isPreview ? Optional.empty() : CertificateRequest.key(wanted.request());
        if (key.isEmpty() && !isPreview) return JoinCounter.DROPPED_MALFORMED;
        JoinMessage answer = answer(token.get(), intended, wanted, key);
        connection.send(answer);
        if (!(answer instanceof JoinMessage.Refused refused))
            return isPreview ? JoinCounter.CONFIRMED : JoinCounter.ADMITTED;
        return switch (refused.reason()) {
            case CREDENTIAL -> JoinCounter.REFUSED_CREDENTIAL;
            case CHECKS -> JoinCounter.REFUSED_CHECKS;
            default -> JoinCounter.FAILED;
        };
    }

    /** Decides one request at a time, so that two clusters cannot both get a name. A preview has no key. */
    private synchronized JoinMessage answer(
            String token, String cluster, JoinMessage.Certify wanted, Optional<PublicKey> key) {
        try {
            String problem = clusters.problem(cluster, wanted.owner());
            if (!problem.isEmpty() && !wanted.force())
                return JoinMessage.Refused.of(
                        JoinRefusal.CHECKS,
                        problem + "; use another arbiter, or confirm with force that the other cluster is gone");
            if (key.isEmpty()) return new JoinMessage.Certified("", "", problem);
            if (!tokens.use(token, CertificateRequest.joiner(key.get())))
                return JoinMessage.Refused.of(JoinRefusal.CREDENTIAL, WRONG_TOKEN);
            tokens.delete(token);
            X509Certificate certificate = authority.issue(key.get(), cluster);
            clusters.assign(cluster, wanted.owner());
            LOG.info("issued the certificate {} to the cluster {}", Fingerprint.of(certificate), cluster);
            return new JoinMessage.Certified(Pem.string(authority.certificate()), Pem.string(certificate), problem);
        } catch (ClusterException failed) {
            LOG.warn("could not issue a certificate: {}", failed.getMessage());
            return JoinMessage.Refused.of(JoinRefusal.FAILED, String.valueOf(failed.getMessage()));
        }
    }

    /** Returns the number of the token that the peer has proved to know. */
    private Optional<String> authenticate(JoinConnection connection) throws IOException {
        JoinMessage.Start start = connection.receive(JoinMessage.Start.class);
        Optional<String> token = ScramAuthenticator.token(start);
        if (token.isEmpty() || !ScramAuthenticator.isWellFormed(start)) return Optional.empty();
        ScramServer scram = authenticator.challenge(
                start, Fingerprint.bytes(authority.server().certificate()));
        connection.send(scram.challenge());
        Optional<JoinMessage.Accepted> accepted = scram.check(connection.receive(JoinMessage.Proof.class));
        if (accepted.isEmpty()) return Optional.empty();
        connection.send(accepted.get());
        return token;
    }

    private static JoinCounter refuse(JoinConnection connection, String message) throws IOException {
        connection.send(JoinMessage.Refused.of(JoinRefusal.CREDENTIAL, message));
        return JoinCounter.REFUSED_CREDENTIAL;
    }
}
