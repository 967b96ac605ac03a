package org.quorate;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.internal.Durations;

/**
 * The quorum device that {@link ClusterAdmin#setQuorumDevice} sets up: an {@link Arbiter} or a {@code corosync-qnetd}.
 * Choose one of {@link #token}, {@link #certificates} and {@link #withoutTls}; the last call counts. Immutable.
 *
 * <pre>{@code
 * node.admin().setQuorumDevice(QuorumDeviceConfig.of("192.168.1.9").token(token)).join();
 * }</pre>
 */
public final class QuorumDeviceConfig {
    private static final String TLS = "net.tls";

    private final SortedMap<String, String> options;
    private final int setupPort;
    private final Optional<String> token;
    private final Optional<Path> certificates;

    private QuorumDeviceConfig(
            Map<String, String> options, int setupPort, Optional<String> token, Optional<Path> certificates) {
        this.options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
        this.setupPort = setupPort;
        this.token = token;
        this.certificates = certificates;
    }

    /** Returns the device on {@code host}, a name or numeric address without a port. */
    public static QuorumDeviceConfig of(String host) {
        if (!host.matches("[\\w.-]{1,255}|\\p{XDigit}*:\\p{XDigit}*:[\\w.:%-]{0,64}"))
            throw new IllegalArgumentException("'" + host + "' is not a host name or address; give it without a port");
        return new QuorumDeviceConfig(
                Map.of("net.host", host, TLS, "required"),
                Arbiter.DEFAULT_SETUP_PORT,
                Optional.empty(),
                Optional.empty());
    }

    /** Returns a copy that gets its certificate from the arbiter, with a token of {@link Arbiter#createToken}. */
    public QuorumDeviceConfig token(String text) {
        return new QuorumDeviceConfig(with(TLS, "required").options, setupPort, Optional.of(text), Optional.empty());
    }

    /** Returns the token, which is a secret. */
    public Optional<String> token() {
        return token;
    }

    /**
     * Returns a copy that reads three PEM files from {@code directory}: the device's authority {@code ca.pem}, the
     * cluster's certificate {@code client.pem}, and its unencrypted PKCS#8 key {@code client.key}, EC or RSA. The
     * directory is not needed after the change.
     */
    public QuorumDeviceConfig certificates(Path directory) {
        return new QuorumDeviceConfig(
                with(TLS, "required").options, setupPort, Optional.empty(), Optional.of(directory));
    }

    /** Returns the directory with the certificates. */
    public Optional<Path> certificates() {
        return certificates;
    }

    /** Returns a copy without TLS. Anyone who can alter the traffic can then give both halves of the cluster a vote. */
    public QuorumDeviceConfig withoutTls() {
        return new QuorumDeviceConfig(with(TLS, "off").options, setupPort, Optional.empty(), Optional.empty());
    }

    /** Returns whether the nodes use TLS. */
    public boolean usesTls() {
        return !"off".equals(options.get(TLS));
    }

    /** Returns a copy with another TCP port for votes than {@value Arbiter#DEFAULT_PORT}. */
    public QuorumDeviceConfig port(int port) {
        return with("net.port", Integer.toString(checked(port)));
    }

    /** Returns a copy that presents the token on another TCP port than {@value Arbiter#DEFAULT_SETUP_PORT}. */
    public QuorumDeviceConfig setupPort(int port) {
        return new QuorumDeviceConfig(options, checked(port), token, certificates);
    }

    /** Returns the TCP port on which the token is presented. */
    public int setupPort() {
        return setupPort;
    }

    /**
     * Returns a copy with another {@code quorum.device.timeout}: 2 to 150 s, by default 10 s. The device notices a
     * silent node after 1.2 times this time. A membership change waits for the device for three times this time at most.
     */
    public QuorumDeviceConfig timeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofSeconds(2)) < 0 || timeout.compareTo(Duration.ofSeconds(150)) > 0)
            throw new IllegalArgumentException(
                    "the timeout of the device is " + Durations.text(timeout) + "; use 2 to 150 s");
        return with("timeout", Long.toString(timeout.toMillis()))
                .with("sync_timeout", Long.toString(3 * timeout.toMillis()));
    }

    /** Returns a copy in which the half with {@code node} wins a tie, instead of the half with the lowest id. */
    public QuorumDeviceConfig tieBreaker(NodeId node) {
        return with("net.tie_breaker", node.toString());
    }

    /** Returns the name or address of the device. */
    public String host() {
        return Objects.requireNonNull(options.get("net.host"));
    }

    /** Returns the settings as keys below {@code quorum.device} in corosync.conf, such as {@code net.host}. */
    public SortedMap<String, String> options() {
        return options;
    }

    private QuorumDeviceConfig with(String key, String value) {
        Map<String, String> changed = new TreeMap<>(options);
        changed.put(key, value);
        return new QuorumDeviceConfig(changed, setupPort, token, certificates);
    }

    private static int checked(int port) {
        if (port < 1 || port > 65_535) throw new IllegalArgumentException("port " + port + " is not in 1..65535");
        return port;
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "quorum device " + options;
    }
}
