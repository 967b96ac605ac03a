package org.quorate.core.protocol.health;

import static org.quorate.core.protocol.wire.HealthReport.WRITE_WAITS;

import org.quorate.core.protocol.ring.RingInput;
import org.quorate.core.protocol.ring.RingPhase;
import org.quorate.core.protocol.ring.RingStatus;
import org.quorate.engine.Effects;

/**
 * Decides when the ring has to follow the choice. It only starts searches and gives nodes up, which Totem allows at any
 * time. A ring whose token goes round is left alone, unless a node is admitted or a deadline has passed.
 *
 * @param chosen the set that this node has adopted
 * @param isAgreed whether it is a majority, and all its nodes have adopted it
 * @param isReady whether their disks cover the next ring
 * @param sequencer the set of the store's sequencer
 * @param tokenDueNanos from when the token has been expected, pauses of this process aside
 */
record Steering(
        Roster roster,
        RingStatus ring,
        Survey survey,
        long chosen,
        boolean isAgreed,
        boolean isReady,
        long sequencer,
        long tokenDueNanos) {

    void act(long nowNanos, Effects<HealthEffect> out) {
        boolean isOperational = ring.phase() == RingPhase.OPERATIONAL;
        long present = survey.candidates;
        long dropped = present & ~chosen;
        if (isOperational && roster.isMajority(chosen)) {
            long untilNanos = tokenDueNanos + roster.timers.patienceNanos() + 2 * roster.timers.reportNanos();
            out.add(new HealthEffect.ToRing(new RingInput.AwaitToken(untilNanos)));
        }
        // Totem repeats a lost token only after k/4, and a forming ring has not measured its rotation for early repeats
        if (isAgreed && isForming()) out.add(new HealthEffect.ToRing(new RingInput.RepeatCommit()));
        if (isLeftBehind()) {
            steer(roster.self, roster.names(survey.incumbents) + " have a ring without this node", out);
        } else if (mayAct() && isOperational && isReady && (chosen & ~present) != 0) {
            steer(chosen, "admitting " + roster.names(chosen & ~present), out);
        } else if (mayAct() && dropped != 0 && (!isOperational || isOutOfPatience(nowNanos, dropped))) {
            String why = survey.isOverdue
                    ? ", for which writes or leases have waited too long"
                    : ", which not all can reach";
            steer(isReady ? chosen : chosen & present, "going on without " + roster.names(dropped) + why, out);
        }
    }

    /**
     * Returns whether this node waits for incumbents that have gone on without it: in its old ring, or in a search whose
     * failed list would keep it from being chosen until the consensus timeout. A ring of one ends both. A ring that
     * is being formed gets its chance, unless theirs is as new.
     */
    private boolean isLeftBehind() {
        long awaited = survey.candidates & survey.incumbents;
        boolean hasChance = isForming() && Long.compareUnsigned(ring.highestSequence(), survey.basis) > 0;
        return survey.isOutside()
                && !isAgreed
                && !hasChance
                && ((awaited & survey.members) != 0
                        || (awaited != 0 && !ring.givenUp().isEmpty()));
    }

    private boolean isForming() {
        return ring.phase() == RingPhase.COMMIT || ring.phase() == RingPhase.RECOVERY;
    }

    /**
     * A member is given up only on evidence of k/2. The choice itself changes earlier, so that all agree by then. While no
     * ring has a majority, all candidates get that time: their links may just be coming up. So do those of a ring in
     * recovery, which the others may have installed already.
     */
    boolean mayAct() {
        boolean areAllSpared = survey.incumbents == 0 || ring.phase() == RingPhase.RECOVERY;
        long spared = areAllSpared ? survey.candidates : survey.members & survey.candidates;
        return isAgreed && (spared & ~chosen & ~survey.expendable(chosen)) == 0;
    }

    /** The pause of a follower stops no write, but its removal ends its ephemeral values. So it gets twice the time. */
    private boolean isOutOfPatience(long nowNanos, long dropped) {
        boolean stopsWrites =
                (dropped & sequencer) != 0 || ring.isSyncing() || (survey.with(WRITE_WAITS) & chosen) != 0;
        HealthTimers timers = roster.timers;
        return survey.isOverdue
                || nowNanos - tokenDueNanos >= (stopsWrites ? timers.unheardNanos() : timers.patienceNanos());
    }

    private void steer(long nodes, String why, Effects<HealthEffect> out) {
        out.add(new HealthEffect.ToRing(new RingInput.Steer(roster.idsOf(nodes), why)));
    }
}
