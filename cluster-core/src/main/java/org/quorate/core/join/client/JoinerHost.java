package org.quorate.core.join.client;

import java.util.Optional;
import org.quorate.core.config.LocalHost;

/**
 * The resources of a joining node.
 *
 * @param host its host
 * @param probe tests the links; empty if that is not possible
 * @param times its timeouts
 * @param listener receives each step
 */
public record JoinerHost(LocalHost host, Optional<LinkProbe> probe, JoinTimes times, JoinListener listener) {

    void step(JoinStep step, String message) {
        listener.onStep(step, message);
    }
}
