package org.quorate;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.quorate.internal.Implementation;

/**
 * The third vote for clusters of two: decides which half of a split cluster may continue. It serves many clusters, of
 * Quorate nodes and of Corosync daemons, and sees none of their data. Run it on a machine that is not one of their
 * nodes. Thread-safe.
 *
 * <p>To serve Corosync daemons over TLS, start the JVM with {@code -Djdk.tls.server.disableExtensions=server_name}:
 * Java rejects the server name that they send. This turns SNI off for all TLS servers of the JVM.
 *
 * <pre>{@code
 * Arbiter arbiter = Arbiter.builder().dataDir(Path.of("arbiter")).start();
 * String token = arbiter.createToken("orders", Duration.ofMinutes(15)).join();
 * }</pre>
 *
 * <p>Only Quorate implements this interface.
 *
 * @see ClusterAdmin#setQuorumDevice
 */
public interface Arbiter extends AutoCloseable {
    /** The default TCP port for votes, as for {@code corosync-qnetd}. */
    int DEFAULT_PORT = 5403;

    /** The default TCP port on which clusters exchange a token for a certificate. */
    int DEFAULT_SETUP_PORT = 5402;

    /** Returns a new builder. */
    static Builder builder() {
        return Implementation.find().arbiterBuilder();
    }

    /** Returns the TCP port for votes. */
    int port();

    /** Returns the TCP port for tokens. */
    int setupPort();

    /**
     * Returns the clusters, their nodes, and which have the vote.
     *
     * @throws ClusterException with {@link ClusterException.Code#CLOSED} after {@link #close}
     */
    ArbiterStatus status();

    /**
     * Creates a token with which {@code cluster} gets its certificate, once, within {@code validity}: 1 s to 7 days. The
     * token is a secret. The clusters of one arbiter need different names. Fails with
     * {@link ClusterException.Code#REFUSED} if 64 tokens are already valid.
     */
    CompletableFuture<String> createToken(String cluster, Duration validity);

    /**
     * Issues a certificate for a cluster of Corosync daemons, which cannot use a token. They also need the file
     * {@code ca/ca.pem} of the data directory.
     *
     * @param request PKCS#10 in DER, with a P-256 key or an RSA key of at least 2048 bits; its subject is ignored
     * @throws ClusterException if the name or the request is invalid
     */
    X509Certificate sign(String cluster, byte[] request);

    /** Closes all connections and releases the ports and the directory. Idempotent. */
    @Override
    void close();

    /** Configures and starts an arbiter. Not thread-safe. */
    interface Builder {
        /** Sets the directory for the certificate authority, which the first start creates. Required. */
        Builder dataDir(Path directory);

        /** Listens on one address of this host instead of all. */
        Builder address(String address);

        /** Sets the TCP port for votes, by default {@value Arbiter#DEFAULT_PORT}; 0 selects a free one. */
        Builder port(int port);

        /** Sets the TCP port for tokens, by default {@value Arbiter#DEFAULT_SETUP_PORT}; 0 selects a free one. */
        Builder setupPort(int port);

        /** Also serves clients without TLS. Anyone who reaches the port can then pose as a node of any cluster. */
        Builder allowPlaintext();

        /**
         * Starts the arbiter, and returns when it listens.
         *
         * @throws ClusterException if the address, a port or the directory cannot be used
         */
        Arbiter start();
    }
}
