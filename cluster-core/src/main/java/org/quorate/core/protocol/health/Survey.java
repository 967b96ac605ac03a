package org.quorate.core.protocol.health;

import static java.util.Objects.requireNonNull;
import static org.quorate.core.protocol.wire.HealthReport.LATE;
import static org.quorate.core.protocol.wire.HealthReport.OVERDUE;
import static org.quorate.core.protocol.wire.HealthReport.SERVES;
import static org.quorate.core.protocol.wire.HealthReport.SLOW_DISK;
import static org.quorate.core.protocol.wire.HealthReport.STALLED;
import static org.quorate.core.protocol.wire.HealthReport.UNRESERVED;
import static org.quorate.core.protocol.wire.HealthReport.WAITS;

import org.quorate.core.protocol.ring.RingStatus;
import org.quorate.core.protocol.wire.HealthReport;

/** What this node concludes from the reports at one instant: who reaches whom, and which set should form the ring. */
final class Survey {
    final long members;
    final long candidates;
    /** The peers whose last report is recent. */
    final long reporting;
    /** The peers whose proofs come, or came until lately, with gaps. */
    final long late;

    /** The members of the newest ring with a majority that this node or a reporting one is in; empty if there is none. */
    long incumbents;
    /** The sequence of that ring, or 0. */
    long basis;

    /** See {@link HealthReport#heard}. */
    long heard;
    /** See {@link HealthReport#lost}. */
    long lost;
    /** This node's flags. */
    int flags;
    /** Whether the late members are given up, because writes or renewals are overdue. */
    boolean isOverdue;

    private final Roster roster;
    private final Peers peers;
    private final long[] broken;

    Survey(long nowNanos, Roster roster, Peers peers, RingStatus ring) {
        this.roster = roster;
        this.peers = peers;
        HealthTimers timers = roster.timers;
        broken = new long[roster.size()];
        members = roster.setOf(ring.members());
        candidates = roster.setOf(ring.candidates());
        long answering = peers.where(peer -> !peer.hasEnded && nowNanos - peer.proofNanos <= timers.unheardNanos());
        reporting = answering & peers.where(peer -> peer.report != null);
        late = peers.where(peer -> peer.isLate(nowNanos, timers));
        long silent = peers.where(peer -> peer.hasEnded || nowNanos - peer.proofNanos > timers.lostNanos());
        lost = (roster.setOf(ring.givenUp()) | (silent & (members | candidates))) & ~roster.self;
        heard = (answering & (members | candidates | reporting) & ~lost) | roster.self;
        consider(ring.lastSequence(), members);
        for (Peer peer : peers.in(reporting))
            consider(report(peer).ring().sequence(), report(peer).ring().members() & roster.all());
    }

    private void consider(long sequence, long nodes) {
        if (!roster.isMajority(nodes) || Long.compareUnsigned(sequence, basis) <= 0) return;
        basis = sequence;
        incumbents = nodes;
    }

    static HealthReport report(Peer reportingPeer) {
        return requireNonNull(reportingPeer.report);
    }

    boolean isInside() {
        return (incumbents & roster.self) != 0;
    }

    /** Returns whether a majority has a ring without this node. */
    boolean isOutside() {
        return incumbents != 0 && !isInside();
    }

    /** Returns the nodes, including this one, that have one of these flags now. */
    long with(int flag) {
        return (peers.with(flag) & reporting) | ((flags & flag) != 0 ? roster.self : 0);
    }

    void giveUp(long nodes) {
        lost |= nodes;
        heard &= ~nodes;
    }

    /**
     * Returns the best set that a node has proposed, among those that contain this one.
     *
     * @param followsRemoval whether a node was just given up. It may explain a missed deadline
     */
    HealthReport.Choice choose(HealthReport.Store ownStore, boolean followsRemoval) {
        // an outsider that has not learned of the present ring cannot know yet that it has to wait
        long unaware = reporting
                & peers.where(
                        peer -> peer.report != null && peer.report.choice().basis() != basis);
        long unfit = with(UNRESERVED) | (incumbents == 0 ? 0 : (with(WAITS) | unaware) & ~incumbents);
        Ranking ranking = new Ranking(roster, store(ownStore), incumbents, late | with(LATE), unfit, with(SLOW_DISK));
        if (!followsRemoval) enforceDeadline(ranking);
        findBrokenPairs();
        long proposal = ranking.best(heard, broken);
        long score = ranking.score(proposal);
        long adopted = proposal;
        long adoptedScore = score;
        for (Peer peer : peers.in(reporting & heard & ~unaware)) {
            HealthReport.Choice theirs = report(peer).choice();
            boolean isPossible = (theirs.proposal() & roster.self) != 0 && (theirs.proposal() & ~heard) == 0;
            if (isPossible && Ranking.isBetter(theirs.proposal(), theirs.score(), adopted, adoptedScore)) {
                adopted = theirs.proposal();
                adoptedScore = theirs.score();
            }
        }
        return new HealthReport.Choice(basis, proposal, score, adopted);
    }

    /** An outsider's own knowledge of the store is old. */
    private HealthReport.Store store(HealthReport.Store own) {
        if (isInside() && own.voterCount() > 0) return own;
        for (Peer peer : peers.in(reporting & incumbents))
            if (report(peer).store().voterCount() > 0) return report(peer).store();
        return own;
    }

    /**
     * Gives up the late nodes if they have held up the others for too long, and those can work without them. If some are
     * silent, that explains the wait, and the rest stays.
     */
    private void enforceDeadline(Ranking ranking) {
        long steady = (members | candidates) & heard & ~ranking.late();
        boolean isStalled = (with(STALLED) & steady) != 0 && (with(SERVES) & steady) == 0;
        isOverdue = isInside()
                && (steady & roster.self) != 0
                && (isStalled || (with(OVERDUE) & steady) != 0)
                && ranking.canWork(steady);
        long silent = candidates & late & ~heard;
        if (isOverdue) giveUp(silent != 0 ? silent : (members | candidates) & late);
    }

    /** A pair is broken if either end reports that. A member that has not reported yet is assumed to hear everybody. */
    private void findBrokenPairs() {
        breakPairs(roster.self, heard);
        for (Peer peer : peers.in(reporting)) breakPairs(peer.set, report(peer).heard());
    }

    private void breakPairs(long node, long itsHeard) {
        long unheard = roster.all() & ~itsHeard & ~node;
        broken[Long.numberOfTrailingZeros(node)] |= unheard;
        for (long rest = unheard; rest != 0; rest &= rest - 1) broken[Long.numberOfTrailingZeros(rest)] |= node;
    }

    /** Returns the nodes that {@code node} cannot share a ring with. Call it after {@link #choose}. */
    long brokenAt(long node) {
        return broken[Long.numberOfTrailingZeros(node)];
    }

    /** Returns the nodes that may be given up for {@code chosen}: one end of a pair has lost the other, or the disk is stuck. */
    long expendable(long chosen) {
        long nodes = lost | with(UNRESERVED);
        for (Peer peer : peers.in(reporting)) {
            if ((peer.set & chosen) != 0) nodes |= report(peer).lost();
            else if ((report(peer).lost() & chosen) != 0) nodes |= peer.set;
        }
        return nodes;
    }
}
