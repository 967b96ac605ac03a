package org.quorate.core.protocol.health;

import java.util.Optional;
import org.quorate.ClusterConfig;
import org.quorate.core.protocol.wire.HealthReport;

/** An event that a {@link HealthEngine} handles. */
public sealed interface HealthInput {
    /** A report from the transport. */
    record Received(HealthReport report) implements HealthInput {}

    /** The process of {@code node} has ended. */
    record PeerGone(int node) implements HealthInput {}

    /** The answer to {@code NodeEffect.AskStore}; empty on a node without a store. */
    record Store(Optional<StoreProgress> progress) implements HealthInput {}

    /** This configuration is now in force. */
    record Reconfigured(ClusterConfig config) implements HealthInput {}
}
