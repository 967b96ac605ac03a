package org.quorate.core.protocol.ring;

import java.util.List;
import org.quorate.RingId;
import org.quorate.core.protocol.wire.Mcast;

/** What a {@link RingEngine} asks its host to do, in order. */
public sealed interface RingEffect {
    /** Sends a packet to one node, which may be this one. */
    record Send(int target, byte[] packet) implements RingEffect {}

    /**
     * Sends a packet to one other node over every link. The first copy may have been lost on a link that has failed
     * unnoticed.
     */
    record SendAgain(int target, byte[] packet) implements RingEffect {}

    /**
     * Sends a packet to one other node over the links that do not carry its data, if there are any. The first copy is
     * late.
     */
    record SendElsewhere(int target, byte[] packet) implements RingEffect {}

    /** Sends a packet to every other node over every link, for the same reason as {@link SendAgain}. */
    record SendToOthersAgain(byte[] packet) implements RingEffect {}

    /** Sends a packet to every node, this one included. */
    record SendToAll(byte[] packet) implements RingEffect {}

    /** Sends a packet to every other node. */
    record SendToOthers(byte[] packet) implements RingEffect {}

    /** Writes the ring sequence to disk before any later effect is performed. */
    record Persist(long ringSequence) implements RingEffect {}

    /** Delivers the next message of the agreed order. */
    record Deliver(Mcast message) implements RingEffect {}

    /**
     * Answers the {@code count} oldest {@link RingInput.AwaitRoundTrip}: since then, every member has passed the token
     * on in this ring, and all messages that had been sent before have been delivered.
     */
    record RoundTripsDone(int count) implements RingEffect {}

    /**
     * Ends the old membership. Messages between this and the regular configuration may not have reached all old
     * members, but they are delivered by all transitional ones.
     *
     * @param members members of the old ring that are also in the new one, ascending
     * @param left members of the old ring that are not, ascending
     */
    record TransitionalConfiguration(RingId ringId, List<Integer> members, List<Integer> left) implements RingEffect {}

    /**
     * Starts the new membership.
     *
     * @param members ascending
     * @param joined the members that were not transitional, ascending
     */
    record RegularConfiguration(RingId ringId, List<Integer> members, List<Integer> joined) implements RingEffect {}

    /**
     * Discards the messages that the transport has received and not yet delivered. {@link RingInput.Discarded} answers
     * it.
     */
    record DiscardPending() implements RingEffect {}

    /** Reports that this process did not run for at least the given time. Other nodes were not silent during it. */
    record Paused(long leastNanos) implements RingEffect {}

    /** Reports that no token arrived within the token timeout. */
    record TokenLost(RingId ringId, RingPhase phase) implements RingEffect {}

    /** Logs a change of state. */
    record Note(boolean warning, String text) implements RingEffect {}

    /** Reports that the leave message was sent. */
    record Left() implements RingEffect {}

    /** The token of the operational ring was accepted. */
    record TokenAccepted() implements RingEffect {}
}
