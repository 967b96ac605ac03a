package org.quorate.core.join.wire;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.quorate.core.json.StrictJson.Malformed;
import org.quorate.core.pki.Fingerprint;
import org.quorate.core.pki.Identity;
import org.quorate.core.system.OwnThread;

/**
 * A connection over TLS 1.3 that carries messages: a length of four bytes, then as many bytes of JSON. Used by one
 * thread. Any thread may call {@link #close}, which ends a blocked call.
 */
public final class JoinConnection implements AutoCloseable {
    private static final String TLS = "TLSv1.3";

    private final Socket plain;
    private final SSLSocket tls;
    private final Trust trust;
    private final DataInputStream in;
    private final OutputStream out;
    private final CountDownLatch ended;
    private boolean authenticated;

    private JoinConnection(Socket plain, SSLSocket tls, Trust trust, CountDownLatch ended) throws IOException {
        this.plain = plain;
        this.tls = tls;
        this.trust = trust;
        this.in = new DataInputStream(tls.getInputStream());
        this.out = tls.getOutputStream();
        this.ended = ended;
    }

    /** The peer presented an unexpected certificate. */
    public static final class Untrusted extends IOException {
        private static final long serialVersionUID = 1L;
        private final String fingerprint;

        Untrusted(String fingerprint) {
            super("the peer presented an unexpected certificate");
            this.fingerprint = fingerprint;
        }

        /** Returns the fingerprint of the certificate. */
        public String fingerprint() {
            return fingerprint;
        }
    }

    /** The peer sent an invalid or oversized message. */
    public static final class InvalidMessage extends IOException {
        private static final long serialVersionUID = 1L;

        InvalidMessage(String message) {
            super(message);
        }
    }

    /**
     * Connects to a member and presents {@code own}, if given. Blocks.
     *
     * @param accepted decides whether to trust the member's certificate
     * @param totalTimeout closes the connection after this time, even during a call
     * @throws Untrusted if the certificate is not accepted; nothing was sent then
     */
    public static JoinConnection connect(
            InetSocketAddress member,
            Optional<Identity> own,
            Predicate<X509Certificate> accepted,
            Duration connectTimeout,
            Duration answerTimeout,
            Duration totalTimeout,
            SecureRandom random)
            throws IOException {
        Socket plain = SocketChannel.open().socket(); // an interrupt of this thread closes a channel's socket
        Trust trust = new Trust(accepted);
        CountDownLatch ended = new CountDownLatch(1);
        boolean done = false;
        try {
            closeAfter(plain, totalTimeout, ended);
            plain.setTcpNoDelay(true);
            plain.connect(member, millis(connectTimeout));
            plain.setSoTimeout(millis(answerTimeout));
            SSLSocket tls = (SSLSocket) context(own, trust, random)
                    .getSocketFactory()
                    .createSocket(plain, member.getAddress().getHostAddress(), member.getPort(), false);
            tls.setUseClientMode(true);
            handshake(tls, trust);
            JoinConnection connection = new JoinConnection(plain, tls, trust, ended);
            done = true;
            return connection;
        } finally {
            if (!done) {
                ended.countDown();
                plain.close();
            }
        }
    }

    private static void closeAfter(Socket plain, Duration timeout, CountDownLatch ended) {
        OwnThread.start("cluster-join-deadline", () -> {
            try {
                if (!ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) plain.close();
            } catch (InterruptedException | IOException over) {
                // already closed
            }
        });
    }

    /**
     * Accepts a connection. The peer may present a certificate or not. Blocks during the handshake. If this throws, the
     * caller closes {@code plain}.
     *
     * @param accepted decides whether to trust the peer's certificate, before the peer has authenticated that it has the key
     */
    public static JoinConnection accept(
            Socket plain, Identity own, Predicate<X509Certificate> accepted, SecureRandom random) throws IOException {
        Trust trust = new Trust(accepted);
        plain.setTcpNoDelay(true);
        SSLSocket tls = (SSLSocket)
                context(Optional.of(own), trust, random).getSocketFactory().createSocket(plain, null, false);
        tls.setUseClientMode(false);
        tls.setWantClientAuth(true);
        handshake(tls, trust);
        return new JoinConnection(plain, tls, trust, new CountDownLatch(1));
    }

    private static void handshake(SSLSocket tls, Trust trust) throws IOException {
        tls.setEnabledProtocols(new String[] {TLS});
        try {
            tls.startHandshake();
        } catch (SSLException refused) {
            Optional<X509Certificate> shown = trust.shown();
            if (shown.isPresent() && !trust.accepts(shown.get())) throw new Untrusted(Fingerprint.of(shown.get()));
            throw refused;
        }
    }

    /** Creates a context for each connection, so that TLS sessions are never resumed. */
    private static SSLContext context(Optional<Identity> own, Trust trust, SecureRandom random) {
        try {
            SSLContext context = SSLContext.getInstance(TLS);
            KeyManager[] keys = own.map(each -> new KeyManager[] {each}).orElse(new KeyManager[0]);
            context.init(keys, new TrustManager[] {trust}, random);
            return context;
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java runtime has TLS 1.3", missing);
        }
    }

    private static int millis(Duration timeout) {
        return (int) Math.min(Math.max(timeout.toMillis(), 1), Integer.MAX_VALUE);
    }

    /** Returns the peer's certificate. The peer has authenticated that it has the key. */
    public Optional<X509Certificate> peer() {
        return trust.shown();
    }

    /** Sets how long a read may block. */
    public void setReadTimeout(Duration timeout) throws IOException {
        plain.setSoTimeout(millis(timeout));
    }

    public void send(JoinMessage message) throws IOException {
        byte[] text = JoinMessageCodec.encode(message);
        byte[] framed = {};
        try {
            if (text.length > JoinMessage.MAX_BYTES)
                throw new InvalidMessage(
                        "the message has " + text.length + " bytes; at most " + JoinMessage.MAX_BYTES + " are allowed");
            framed = ByteBuffer.allocate(4 + text.length)
                    .putInt(text.length)
                    .put(text)
                    .array();
            out.write(framed);
            out.flush();
        } finally {
            Arrays.fill(text, (byte) 0);
            Arrays.fill(framed, (byte) 0);
        }
    }

    /** Accepts messages of up to {@link JoinMessage#MAX_BYTES} from now on, because the peer is authenticated. */
    public void setAuthenticated() {
        authenticated = true;
    }

    /**
     * Waits for a message. Accepts at most {@link JoinMessage#UNAUTHENTICATED_BYTES} until {@link #setAuthenticated}.
     *
     * @throws InvalidMessage if the peer sends something else
     */
    public JoinMessage receive() throws IOException {
        int length = in.readInt();
        int most = authenticated ? JoinMessage.MAX_BYTES : JoinMessage.UNAUTHENTICATED_BYTES;
        if (length < 2 || length > most)
            throw new InvalidMessage("received a message of " + Integer.toUnsignedString(length) + " bytes; at most "
                    + most + " are allowed" + (authenticated ? "" : " before authentication"));
        byte[] text = in.readNBytes(length);
        try {
            if (text.length < length) throw new InvalidMessage("the connection ended in the middle of a message");
            return authenticated ? JoinMessageCodec.decode(text) : JoinMessageCodec.decodeUnauthenticated(text);
        } catch (Malformed wrong) {
            throw new InvalidMessage("received an invalid message: " + wrong.getMessage());
        } finally {
            Arrays.fill(text, (byte) 0);
        }
    }

    /** Waits for a message of {@code type}; any other one is an {@link InvalidMessage}. */
    public <M extends JoinMessage> M receive(Class<M> type) throws IOException {
        JoinMessage message = receive();
        if (!type.isInstance(message)) throw new InvalidMessage("unexpected message");
        return type.cast(message);
    }

    /** Ends the output, so that the peer receives all of it. */
    public void end() throws IOException {
        tls.shutdownOutput();
    }

    /** Closes the connection at once. Idempotent. */
    @Override
    public void close() {
        ended.countDown();
        try {
            plain.close(); // closing the TLS socket could wait for the peer
        } catch (IOException gone) {
            // closed anyway
        }
    }
}
