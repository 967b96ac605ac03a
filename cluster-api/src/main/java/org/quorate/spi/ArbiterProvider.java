package org.quorate.spi;

import java.net.InetSocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.quorate.ArbiterStatus;

/**
 * Serves Corosync's quorum device protocol. Found by {@link java.util.ServiceLoader}; {@code cluster-quorum} has one.
 *
 * <p>Plug-ins may implement this interface.
 */
public interface ArbiterProvider {
    /**
     * Starts a server, and returns when it listens.
     *
     * @param address port 0 selects a free port
     * @param tls empty for a server without TLS
     * @throws org.quorate.ClusterException {@code PORT_BUSY} or {@code ADDRESS_NOT_LOCAL}
     */
    Server start(InetSocketAddress address, Optional<Tls> tls, Limits limits);

    /** A running server. Thread-safe. */
    interface Server extends AutoCloseable {
        /**
         * Returns the current state, including the port in use.
         *
         * @throws org.quorate.ClusterException {@code CLOSED} after {@link #close}
         */
        ArbiterStatus status();

        /** Closes all connections without moving any vote, and releases the port. Idempotent. */
        @Override
        void close();
    }

    /**
     * How the server uses TLS.
     *
     * @param context has the server's key, and trusts the authority that signs the certificates of clusters
     * @param isRequired whether clients without TLS are refused; if not, anyone can speak for any cluster
     * @param requiresClientCertificate whether a TLS client needs a certificate whose common name is its cluster's name
     */
    record Tls(SSLContext context, boolean isRequired, boolean requiresClientCertificate) {}

    /**
     * What the server accepts. Each limit is at least 1.
     *
     * @param clusters clusters served at the same time
     * @param nodesPerCluster connected nodes of one cluster, and entries of one node list
     * @param handshakes connections that have not completed their handshake; a further one displaces the oldest from
     *     the host that has most
     */
    record Limits(int clusters, int nodesPerCluster, int handshakes) {
        /** 1,024 clusters of 128 nodes, and 512 handshakes. */
        public static final Limits DEFAULT = new Limits(1024, 128, 512);

        /** Checks the ranges. */
        public Limits {
            if (clusters < 1 || nodesPerCluster < 1 || handshakes < 1)
                throw new IllegalArgumentException("each limit must be at least 1: " + clusters + " clusters, "
                        + nodesPerCluster + " nodes per cluster, " + handshakes + " handshakes");
        }
    }
}
