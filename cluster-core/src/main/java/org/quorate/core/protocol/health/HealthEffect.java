package org.quorate.core.protocol.health;

import org.quorate.core.protocol.effect.NodeEffect;
import org.quorate.core.protocol.ring.RingInput;

/** What a {@link HealthEngine} asks its host to do, in order. */
public sealed interface HealthEffect {
    /** An effect that leaves the node as it is. */
    record Pass(NodeEffect effect) implements HealthEffect {}

    /** Gives the ring an input. */
    record ToRing(RingInput input) implements HealthEffect {}
}
