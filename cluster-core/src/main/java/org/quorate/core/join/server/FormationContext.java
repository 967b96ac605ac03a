package org.quorate.core.join.server;

import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.core.join.auth.ClusterSecret;
import org.quorate.core.join.auth.LoginThrottle;
import org.quorate.core.join.inquiry.Replica;
import org.quorate.core.pki.Identity;
import org.quorate.core.system.Resources;

/** The state that all sessions of a replica's join port share. Thread-safe. */
final class FormationContext {
    /** Short, because the address of a replica with a wrong secret soon belongs to another one. */
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(5);

    private final ClusterSecret secret;
    private final Replica replica;
    private final JoinLimits limits;
    private final JoinCounters counters;
    private final SecureRandom random = new SecureRandom();
    private final LoginThrottle throttle = new LoginThrottle(LONGEST_DELAY);
    /** The connections that use {@link #member}. */
    private final Set<Socket> served = new HashSet<>();

    private volatile @Nullable JoinContext member;

    FormationContext(ClusterSecret secret, Replica replica, JoinLimits limits, JoinCounters counters) {
        this.secret = secret;
        this.replica = replica;
        this.limits = limits;
        this.counters = counters;
    }

    ClusterSecret secret() {
        return secret;
    }

    Replica replica() {
        return replica;
    }

    JoinLimits limits() {
        return limits;
    }

    SecureRandom random() {
        return random;
    }

    void count(JoinCounter counter) {
        counters.add(counter);
    }

    /** Returns the certificate to show. That of a running node may have been renewed. */
    Identity identity() {
        JoinContext running = member;
        return running != null ? running.identity() : replica.identity();
    }

    synchronized void serve(JoinContext running) {
        stopServing();
        member = running;
    }

    synchronized void stopServing() {
        member = null;
        served.forEach(Resources::closeQuietly);
        served.clear();
    }

    /** Returns the running node, if there is one. {@code peer} is closed when that stops, until {@link #release}. */
    synchronized Optional<JoinContext> memberFor(Socket peer) {
        if (member != null) served.add(peer);
        return Optional.ofNullable(member);
    }

    synchronized void release(Socket peer) {
        served.remove(peer);
    }

    /** Returns how long {@code source} has to wait before it may try a secret, in nanoseconds. */
    synchronized long delay(String source) {
        return throttle.delay(source, System.nanoTime());
    }

    synchronized void failed(String source) {
        throttle.begin(source, false, System.nanoTime());
    }
}
