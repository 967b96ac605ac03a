package org.quorate.core.protocol.ring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.RingId;
import org.quorate.core.protocol.wire.Mcast;
import org.quorate.core.protocol.wire.RingLayout;
import org.quorate.engine.BrokenInvariantException;
import org.quorate.engine.Effects;

/**
 * The messages of the ring, with three positions: received without a gap (aru), highest received (high), and delivered.
 * During recovery there are two rings: the old one, whose positions are saved, and the new one, which carries the
 * missing messages of the old one. Source: totem.md 2.1, 2.7 and 2.9.
 */
final class MessageOrder {
    private static final int MAX_RECOVERABLE_BYTES = RingLayout.MAX_PACKET_BYTES - Mcast.HEADER_BYTES;

    private MessageWindow regular = new MessageWindow(0);
    private MessageWindow recovery = new MessageWindow(0);
    /** Invariant: true only while the positions of the old ring are saved. */
    private boolean recovering;
    /** The number before the first message of the ring in recovery. */
    private int before;

    /** Invariant: {@code released <= aru <= high} in the window of the current ring. */
    private int aru;
    /** Invariant: inside the window of the current ring. */
    private int high;
    /** Invariant: {@code released <= delivered <= aru} in the operational ring; in recovery, with the saved aru. */
    private int delivered;

    private boolean saved;
    private int savedAru;
    private int savedHigh;

    /** Returns the highest number up to which the current ring has no gap. */
    int aru() {
        return aru;
    }

    /** Returns the highest number received in the current ring. */
    int high() {
        return high;
    }

    /** Returns the highest number delivered. It belongs to the old ring until the new one is operational. */
    int delivered() {
        return delivered;
    }

    /** Returns whether the positions of an operational ring are saved while another ring is being formed. */
    boolean isSaved() {
        return saved;
    }

    int savedAru() {
        return savedAru;
    }

    int savedHigh() {
        return savedHigh;
    }

    /** Returns the window of the current ring. */
    MessageWindow current() {
        return recovering ? recovery : regular;
    }

    /** Stores a message of the current ring; returns false if it is a duplicate or outside the window. */
    boolean store(Mcast message) {
        if (!current().put(message.seq(), message)) return false;
        if (message.seq() - high > 0) high = message.seq();
        aru = current().runFrom(aru);
        return true;
    }

    /** Delivers all messages up to the first gap. */
    void deliverReady(Effects<RingEffect> out) {
        deliver(high, null, out);
    }

    /**
     * Delivers up to {@code last}. Without {@code from} it stops at the first gap; with it, it skips gaps and messages
     * of other senders.
     */
    private void deliver(int last, @Nullable Set<Integer> from, Effects<RingEffect> out) {
        while (last - delivered > 0) {
            Mcast message = regular.get(delivered + 1);
            if (message == null && from == null) return;
            delivered++;
            if (message != null && message.seq() != delivered)
                throw new BrokenInvariantException("message " + message.seq() + " is in the place of " + delivered);

            if (message != null && (from == null || from.contains(message.systemFrom())))
                out.add(new RingEffect.Deliver(message));
        }
    }

    /** Discards the messages that every member has: two tokens have shown that, and they were delivered here. */
    void release(int tokenAru, int previousTokenAru) {
        int released = regular.released();
        int distance = Math.min(Math.min(tokenAru - released, previousTokenAru - released), delivered - released);
        if (distance > 0) regular.releaseTo(released + distance);
    }

    /** Saves the positions of the old ring when a commit token is accepted; returns false if they are saved already. */
    boolean save() {
        if (saved) return false;
        saved = true;
        savedAru = aru;
        savedHigh = high;
        return true;
    }

    /** Starts the recovery of a new ring, whose first message has the number after {@code beforeFirst}. */
    void startRecovery(int beforeFirst) {
        before = beforeFirst;
        recovery = new MessageWindow(beforeFirst);
        recovering = true;
        aru = beforeFirst;
        high = beforeFirst;
    }

    /** Returns to the positions of the old ring after a failed recovery. */
    void abandonRecovery() {
        recovering = false;
        aru = savedAru;
        high = savedHigh;
    }

    /**
     * Returns the stored messages of the old ring above {@code low}, in order. A message that is too long for an
     * envelope is left out: no correct node sends one, and an envelope of more than 65536 bytes would stop Corosync
     * nodes.
     */
    List<Mcast> heldAbove(int low) {
        List<Mcast> held = new ArrayList<>();
        // a peer names the lower end, so it can be far outside the window
        int first = savedHigh - low > MessageWindow.SIZE ? regular.released() + 1 : low + 1;
        for (int seq = first; savedHigh - seq >= 0; seq++) {
            Mcast message = regular.get(seq);
            if (message != null && message.packet().length <= MAX_RECOVERABLE_BYTES) held.add(message);
        }
        return held;
    }

    /** Adds the recovered messages of {@code oldRing} to the old ring's window, then delivers up to the first gap. */
    void closeOldRing(RingId oldRing, Effects<RingEffect> out) {
        for (int seq = before + 1; aru - seq >= 0; seq++) {
            Mcast carrier = recovery.get(seq);
            Mcast inner = carrier == null ? null : carrier.inner().orElse(null);
            if (inner == null || !inner.ringId().equals(oldRing)) continue;
            if (regular.put(inner.seq(), inner) && inner.seq() - savedHigh > 0) savedHigh = inner.seq();
        }
        deliver(savedHigh, null, out);
    }

    /** Delivers the rest of the old ring. Skips gaps and messages that were not sent by one of {@code survivors}. */
    void deliverRest(Collection<Integer> survivors, Effects<RingEffect> out) {
        deliver(savedHigh, Set.copyOf(survivors), out);
    }

    /**
     * Continues with the new ring alone. Its messages that carried old ones are not delivered; its ordinary ones will
     * be.
     */
    void openNewRing() {
        regular = recovery;
        recovery = new MessageWindow(0);
        recovering = false;
        saved = false;
        int last = before;
        for (int seq = before + 1; high - seq >= 0; seq++) {
            Mcast message = regular.get(seq);
            if (message == null) continue;
            if (message.encapsulated() == Mcast.ORDINARY) break;
            last = seq;
        }
        delivered = last;
        regular.releaseTo(last);
        // An encapsulated message may lie beyond a gap. What is released cannot be received any more.
        if (last - aru > 0) aru = regular.runFrom(last);
    }

    /** Returns whether a token with {@code tokenSeq} is possible: no sender gets further ahead than the window. */
    boolean isPlausible(int tokenSeq) {
        int ahead = tokenSeq - aru;
        return ahead >= 0 && ahead < MessageWindow.SIZE;
    }

    /** Checks the invariants that are stated at the fields. */
    void checkInvariants() {
        if (recovering && !saved)
            throw new BrokenInvariantException("the ring is in recovery, but the old ring is not saved");
        if (recovering) {
            checkOrder(regular.released(), delivered, savedAru, savedHigh);
            checkOrder(recovery.released(), before, aru, high);
        } else checkOrder(regular.released(), delivered, aru, high);
    }

    private static void checkOrder(int released, int delivered, int aru, int high) {
        // distances, because the numbers wrap
        int toDelivered = delivered - released;
        int toAru = aru - released;
        int toHigh = high - released;
        if (toDelivered < 0 || toDelivered > toAru || toAru > toHigh || toHigh > MessageWindow.SIZE)
            throw new BrokenInvariantException(
                    "released <= delivered <= aru <= highest <= released + " + MessageWindow.SIZE
                            + " does not hold for the message numbers " + List.of(released, delivered, aru, high));
    }
}
