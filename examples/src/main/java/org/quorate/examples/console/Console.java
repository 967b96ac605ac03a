package org.quorate.examples.console;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.ClusterManager;
import org.quorate.examples.agent.Agent;

/**
 * The former name of {@link org.quorate.console.Console}.
 *
 * @deprecated use that class, which is in another artifact
 */
@Deprecated
@SuppressWarnings("deprecation")
public final class Console implements AutoCloseable {
    private final org.quorate.console.Console delegate;

    private Console(org.quorate.console.Console delegate) {
        this.delegate = delegate;
    }

    public static Builder on(ClusterManager node) {
        return new Builder(org.quorate.console.Console.on(node).untilClosed());
    }

    public static Builder on(Agent agent) {
        return new Builder(org.quorate.console.Console.on(agent.delegate()).untilClosed());
    }

    public URI loginLink(Role role) {
        return delegate.loginLink(org.quorate.console.Role.valueOf(role.name()));
    }

    public Optional<String> fingerprint() {
        return delegate.fingerprint();
    }

    @Override
    public void close() {
        delegate.close();
    }

    /** Starts a console. */
    public static final class Builder {
        private final org.quorate.console.Console.Builder delegate;

        private Builder(org.quorate.console.Console.Builder delegate) {
            this.delegate = delegate;
        }

        public Builder port(int number) {
            delegate.port(number);
            return this;
        }

        public Builder address(InetAddress local) {
            delegate.address(local);
            return this;
        }

        public Builder hostName(String name) {
            delegate.hostName(name);
            return this;
        }

        public Builder password(char[] secret) {
            delegate.password(secret);
            return this;
        }

        public Builder tls(Path chain, Path key) throws IOException {
            delegate.tls(chain, key);
            return this;
        }

        public Console start() throws IOException {
            return new Console(delegate.start());
        }

        public Console mount(HttpServer server, String path) {
            return new Console(delegate.mount(server, path));
        }
    }
}
