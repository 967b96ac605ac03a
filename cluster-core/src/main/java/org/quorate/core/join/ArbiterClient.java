package org.quorate.core.join;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.Optional;
import org.quorate.core.config.LocalHost;
import org.quorate.core.files.DeviceCertificates;
import org.quorate.core.join.auth.Credential;
import org.quorate.core.join.auth.JoinToken;
import org.quorate.core.join.wire.JoinMessage;
import org.quorate.core.pki.CertificateAuthority;
import org.quorate.core.pki.CertificateRequest;
import org.quorate.core.pki.Pem;

/** Exchanges a token of an arbiter for the cluster's certificate. */
public final class ArbiterClient {
    private ArbiterClient() {}

    /**
     * Creates a key and has the arbiter sign it. Blocks. No fingerprint is needed: the arbiter proves that it knows the
     * token, the proof covers its certificate, and a token is too long to be guessed from a proof.
     *
     * @throws JoinFailure if the arbiter cannot be reached, refuses the token or does not know it
     */
    public static DeviceCertificates request(String address, int port, String token, String cluster, LocalHost host) {
        SecureRandom random = new SecureRandom();
        var target = new MemberConnection.Target("arbiter", address, port, shown -> true);
        try (JoinToken parsed = JoinToken.parse(token.toCharArray());
                Credential credential = Credential.token(parsed);
                MemberConnection connection =
                        MemberConnection.open(target, Optional.empty(), cluster, host, JoinTimes.USUAL, random)) {
            connection.authenticate(credential, random);
            KeyPair pair = CertificateAuthority.newKey(random);
            var answer =
                    connection.ask(new JoinMessage.Certify(CertificateRequest.of(pair)), JoinMessage.Certified.class);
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
}
