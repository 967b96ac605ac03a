package org.quorate.core.pki;

import java.security.cert.X509Certificate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;

/** Reads whom a certificate was issued to. */
public final class CommonName {
    /** The subject of a node, without anything that RFC 2253 escapes. */
    private static final Pattern PLAIN = Pattern.compile("CN=([\\w.-]+),OU=[\\w ]+,O=[\\w.-]+");

    private CommonName() {}

    /**
     * Returns the common name of the subject; empty if there is none. A node's name needs no Bouncy Castle: the JVM
     * would check the signature of its jar at each start.
     */
    public static String of(X509Certificate certificate) {
        X500Principal subject = certificate.getSubjectX500Principal();
        Matcher plain = PLAIN.matcher(subject.getName());
        return plain.matches() ? plain.group(1) : of(X500Name.getInstance(subject.getEncoded()));
    }

    static String of(X500Name name) {
        var found = name.getRDNs(BCStyle.CN);
        return found.length == 0 ? "" : found[0].getFirst().getValue().toString();
    }
}
