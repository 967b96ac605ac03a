package org.quorate.core.join.client;

import java.time.Duration;

/**
 * The timeouts of a joining node.
 *
 * @param connect for a connection
 * @param answer for an answer that the member gives on its own
 * @param decision for an answer that needs a decision of the cluster
 * @param probe for testing the links
 * @param total for a connection in total
 */
public record JoinTimes(Duration connect, Duration answer, Duration decision, Duration probe, Duration total) {
    /** The default timeouts. */
    public static final JoinTimes USUAL = new JoinTimes(
            Duration.ofSeconds(5),
            Duration.ofSeconds(30),
            Duration.ofSeconds(90),
            Duration.ofSeconds(10),
            Duration.ofSeconds(170));
}
