package org.quorate.core.pki;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.KeyGenerator;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.x500.X500Name;

/**
 * The one kind of CMS AuthEnvelopedData that {@link KeyEnvelope} uses. The JDK does all cryptography. Bouncy Castle's own
 * CMS is not used, because its three jars must have one version, and the application chooses them. Source: RFC 5083, RFC
 * 5084 and RFC 5753. Thread-safe.
 */
final class AuthEnvelope {
    private static final ASN1ObjectIdentifier TYPE = new ASN1ObjectIdentifier("1.2.840.113549.1.9.16.1.23");
    private static final ASN1ObjectIdentifier DATA = new ASN1ObjectIdentifier("1.2.840.113549.1.7.1");
    private static final ASN1ObjectIdentifier ECDH_SHA256 = new ASN1ObjectIdentifier("1.3.132.1.11.1");
    private static final ASN1ObjectIdentifier AES256_WRAP = new ASN1ObjectIdentifier("2.16.840.1.101.3.4.1.45");
    private static final ASN1ObjectIdentifier AES256_GCM = new ASN1ObjectIdentifier("2.16.840.1.101.3.4.1.46");
    private static final int KEY_BITS = 256;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private AuthEnvelope() {}

    static byte[] seal(byte[] secret, List<X509Certificate> recipients, SecureRandom random)
            throws IOException, GeneralSecurityException {
        KeyGenerator keys = KeyGenerator.getInstance("AES");
        keys.init(KEY_BITS, random);
        Key contentKey = keys.generateKey();
        KeyPair ephemeral = CertificateAuthority.newKey(random);
        ASN1Sequence wrap = sequence(AES256_WRAP);
        List<ASN1Encodable> wrapped = new ArrayList<>();
        for (X509Certificate each : recipients) {
            Cipher cipher = wrapping(Cipher.WRAP_MODE, ephemeral.getPrivate(), each.getPublicKey(), wrap);
            X500Name issuer = X500Name.getInstance(each.getIssuerX500Principal().getEncoded());
            wrapped.add(sequence(
                    sequence(issuer, new ASN1Integer(each.getSerialNumber())),
                    new DEROctetString(cipher.wrap(contentKey))));
        }
        ASN1Primitive originator =
                ASN1Primitive.fromByteArray(ephemeral.getPublic().getEncoded());
        ASN1Sequence agreement = sequence(
                number(3),
                new DERTaggedObject(true, 0, new DERTaggedObject(false, 1, originator)),
                sequence(ECDH_SHA256, wrap),
                sequence(wrapped.toArray(ASN1Encodable[]::new)));

        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] sealed = gcm(Cipher.ENCRYPT_MODE, contentKey, nonce, TAG_BYTES).doFinal(secret);
        ASN1Sequence content = sequence(
                DATA,
                sequence(AES256_GCM, sequence(new DEROctetString(nonce), number(TAG_BYTES))),
                new DERTaggedObject(false, 0, new DEROctetString(Arrays.copyOf(sealed, secret.length))));
        ASN1Sequence envelope = sequence(
                number(0),
                new DERSet(new DERTaggedObject(false, 1, agreement)),
                content,
                new DEROctetString(Arrays.copyOfRange(sealed, secret.length, sealed.length)));
        return sequence(TYPE, new DERTaggedObject(true, 0, envelope)).getEncoded(ASN1Encoding.DER);
    }

    /**
     * Returns the secret; empty if it was not sealed for this key. Tries all recipients, because the sender may have used
     * a former certificate. For damaged input, the parser also throws various unchecked exceptions.
     */
    static Optional<byte[]> open(byte[] bytes, PrivateKey own) throws IOException, GeneralSecurityException {
        ASN1Sequence outer = ASN1Sequence.getInstance(ASN1Primitive.fromByteArray(bytes));
        expect(TYPE, outer);
        ASN1Sequence envelope = ASN1Sequence.getInstance(tagged(outer, 1), true);
        ASN1Encodable recipient = ASN1Set.getInstance(envelope.getObjectAt(1)).getObjectAt(0);
        ASN1Sequence agreement = ASN1Sequence.getInstance(ASN1TaggedObject.getInstance(recipient), false);
        ASN1Sequence originator =
                ASN1Sequence.getInstance(ASN1TaggedObject.getInstance(explicit(tagged(agreement, 1))), false);
        PublicKey ephemeral = KeyFactory.getInstance("EC")
                .generatePublic(new X509EncodedKeySpec(originator.getEncoded(ASN1Encoding.DER)));
        ASN1Sequence wrap = at(expect(ECDH_SHA256, at(agreement, 2)), 1);
        Cipher cipher = wrapping(Cipher.UNWRAP_MODE, own, ephemeral, expect(AES256_WRAP, wrap));
        for (ASN1Encodable each : at(agreement, 3).toArray()) {
            Key contentKey;
            try {
                contentKey = cipher.unwrap(octets(ASN1Sequence.getInstance(each), 1), "AES", Cipher.SECRET_KEY);
            } catch (InvalidKeyException forAnother) {
                cipher = wrapping(Cipher.UNWRAP_MODE, own, ephemeral, wrap);
                continue;
            }
            return Optional.of(content(envelope, contentKey));
        }
        return Optional.empty();
    }

    private static byte[] content(ASN1Sequence envelope, Key key) throws IOException, GeneralSecurityException {
        ASN1Sequence content = at(envelope, 2);
        byte[] nonce = octets(at(expect(AES256_GCM, at(content, 1)), 1), 0);
        byte[] tag = octets(envelope, 3);
        byte[] text = ASN1OctetString.getInstance(tagged(content, 2), false).getOctets();
        if (tag.length < 12) throw new IOException("the tag is too short");
        return gcm(Cipher.DECRYPT_MODE, key, nonce, tag.length)
                .doFinal(ByteBuffer.allocate(text.length + tag.length)
                        .put(text)
                        .put(tag)
                        .array());
    }

    /** Agrees on a secret, and derives the wrapping key from it as ANSI X9.63 does. One block of SHA-256 is enough. */
    private static Cipher wrapping(int mode, PrivateKey own, PublicKey other, ASN1Sequence algorithm)
            throws IOException, GeneralSecurityException {
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(own);
        agreement.doPhase(other, true);
        byte[] shared = agreement.generateSecret();
        MessageDigest derivation = MessageDigest.getInstance("SHA-256");
        derivation.update(shared);
        derivation.update(bigEndian(1));
        byte[] key = derivation.digest(
                sequence(algorithm, new DERTaggedObject(true, 2, new DEROctetString(bigEndian(KEY_BITS))))
                        .getEncoded(ASN1Encoding.DER));
        Cipher cipher = Cipher.getInstance("AESWrap");
        cipher.init(mode, new SecretKeySpec(key, "AES"));
        Arrays.fill(shared, (byte) 0);
        Arrays.fill(key, (byte) 0);
        return cipher;
    }

    private static Cipher gcm(int mode, Key key, byte[] nonce, int tagBytes) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(tagBytes * Byte.SIZE, nonce));
        return cipher;
    }

    private static ASN1Sequence expect(ASN1ObjectIdentifier id, ASN1Sequence sequence) throws IOException {
        if (!id.equals(ASN1ObjectIdentifier.getInstance(sequence.getObjectAt(0))))
            throw new IOException("expected " + id);
        return sequence;
    }

    /** Returns what an explicit tag encloses. The method for that differs between the versions of Bouncy Castle. */
    private static ASN1Encodable explicit(ASN1TaggedObject tagged) {
        return ASN1Sequence.getInstance(tagged, false).getObjectAt(0);
    }

    private static ASN1Sequence at(ASN1Sequence sequence, int index) {
        return ASN1Sequence.getInstance(sequence.getObjectAt(index));
    }

    private static ASN1TaggedObject tagged(ASN1Sequence sequence, int index) {
        return ASN1TaggedObject.getInstance(sequence.getObjectAt(index));
    }

    private static byte[] octets(ASN1Sequence sequence, int index) {
        return ASN1OctetString.getInstance(sequence.getObjectAt(index)).getOctets();
    }

    private static ASN1Sequence sequence(ASN1Encodable... items) {
        return new DERSequence(items);
    }

    private static ASN1Integer number(int value) {
        return new ASN1Integer(BigInteger.valueOf(value));
    }

    private static byte[] bigEndian(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }
}
