package org.quorate.core.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommonNameTest {
    @ParameterizedTest
    @ValueSource(strings = {"apple", "a-1.example.org", "two words", "evil,OU=x,O=y", "a+CN=b", "Äpfel"})
    void aNameIsReadAsItWasIssued(String name) {
        CertificateAuthority issued = CertificateAuthority.create(
                CertificateAuthority.name("orchard", "Quorate node", name),
                Instant.now(),
                Duration.ofDays(1),
                new SecureRandom());
        assertThat(CommonName.of(issued.certificate())).isEqualTo(name);
    }
}
