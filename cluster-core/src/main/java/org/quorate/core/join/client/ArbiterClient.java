package org.quorate.core.join.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.ClusterException;
import org.quorate.core.config.LocalHost;
import org.quorate.core.files.DeviceCertificates;
import org.quorate.core.join.auth.Credential;
import org.quorate.core.join.auth.JoinToken;
import org.quorate.core.join.wire.JoinMessage;
import org.quorate.core.pki.CertificateAuthority;
import org.quorate.core.pki.CertificateRequest;
import org.quorate.core.pki.Pem;

/**
 * Exchanges a token of an arbiter for the cluster's certificate. No fingerprint is needed: the arbiter proves that it
 * knows the token, the proof covers its certificate, and a token is too long to be guessed from a proof.
 *
 * @param cluster the name of the cluster
 * @param owner the fingerprint of its authority
 * @param force whether to take the name from another cluster
 * @param warnings receives what the arbiter warns of
 */
public record ArbiterClient(
        String address,
        int port,
        String cluster,
        String owner,
        boolean force,
        LocalHost host,
        Consumer<String> warnings) {
    /**
     * Creates a key and has the arbiter sign it. Blocks.
     *
     * @throws JoinFailure if the arbiter cannot be reached, refuses the token or does not know it
     */
    public DeviceCertificates request(String token) {
        KeyPair pair = CertificateAuthority.newKey(new SecureRandom());
        JoinMessage.Certified answer = ask(token, CertificateRequest.of(pair));
        try {
            return new DeviceCertificates(
                            Pem.certificate(answer.authority().getBytes(US_ASCII)),
                            Pem.certificate(answer.certificate().getBytes(US_ASCII)),
                            pair.getPrivate())
                    .checkedFor(cluster);
        } catch (GeneralSecurityException damaged) {
            throw new JoinFailure(
                    JoinFailure.Why.MALFORMED, "the arbiter at " + address + " sent a damaged certificate", damaged);
        }
    }

    /** Warns of what {@link #request} would run into, and leaves the token valid. Blocks. */
    public void preview(String token) {
        try {
            JoinMessage.Certified unused = ask(token, "");
        } catch (ClusterException failed) {
            // An older arbiter hangs up at this question, and the members report one that they cannot reach.
            boolean isSilent = failed instanceof JoinFailure join && join.why() == JoinFailure.Why.UNREACHABLE;
            if (!isSilent) warnings.accept(String.valueOf(failed.getMessage()));
        }
    }

    private JoinMessage.Certified ask(String token, String request) {
        SecureRandom random = new SecureRandom();
        var target = new MemberConnection.Target("arbiter", address, port, shown -> true);
        try (JoinToken parsed = JoinToken.parse(token.toCharArray());
                Credential credential = Credential.token(parsed);
                MemberConnection connection =
                        MemberConnection.open(target, Optional.empty(), cluster, host, JoinTimes.USUAL, random)) {
            connection.authenticate(credential, random);
            var answer = connection.ask(new JoinMessage.Certify(request, owner, force), JoinMessage.Certified.class);
            if (!answer.warning().isEmpty()) warnings.accept(answer.warning());
            return answer;
        }
    }
}
