package org.quorate.quorum.qnetd.netty;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.quorate.spi.ArbiterProvider;

/** Serves the quorum device protocol with one thread for all connections, and one for the arithmetic of TLS handshakes. */
public final class NettyArbiter implements ArbiterProvider {
    /** Called by {@link java.util.ServiceLoader}. */
    public NettyArbiter() {}

    @Override
    public Server start(InetSocketAddress address, Optional<Tls> tls, Limits limits) {
        return new ListeningServer(address, tls, limits);
    }
}
