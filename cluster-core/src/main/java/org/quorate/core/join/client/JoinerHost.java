package org.quorate.core.join.client;

import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import org.quorate.core.config.LocalHost;
import org.quorate.core.files.Disk;

/**
 * The resources of a joining node.
 *
 * @param host its host
 * @param clock its clock, compared with the member's
 * @param random creates keys and nonces
 * @param disk the disk of the data directory
 * @param probe tests the links; empty if that is not possible
 * @param times its timeouts
 * @param listener receives each step
 */
public record JoinerHost(
        LocalHost host,
        Clock clock,
        SecureRandom random,
        Disk disk,
        Optional<LinkProbe> probe,
        JoinTimes times,
        JoinListener listener) {
    void step(JoinStep step, String message) {
        listener.onStep(step, message);
    }
}
