package org.quorate.core.protocol.health;

import static org.quorate.core.protocol.health.HealthTimers.MILLI;
import static org.quorate.core.protocol.health.HealthTimers.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import org.quorate.ClusterConfig;
import org.quorate.core.protocol.effect.NodeEffect;
import org.quorate.core.protocol.ring.RingPhase;
import org.quorate.core.protocol.ring.RingStatus;
import org.quorate.core.protocol.wire.HealthMark;
import org.quorate.core.protocol.wire.HealthReport;
import org.quorate.core.protocol.wire.Join;
import org.quorate.core.protocol.wire.Mcast;
import org.quorate.core.protocol.wire.MergeDetect;
import org.quorate.core.protocol.wire.RingMessage;
import org.quorate.engine.Effects;
import org.quorate.engine.Engine;

/**
 * Keeps a sick minority from stopping the majority. While the token is late, the ring changes or an outsider is
 * reachable, the nodes exchange reports. Each then makes a {@link Survey}, and adopts the best fully connected set; when
 * all of a majority agree, {@link Steering} makes the ring follow. A node outside waits for its {@link Probation}.
 *
 * <p>The rules are suspended near a node that lacks them or has another node list; Totem then decides alone, as it does
 * where nobody has a majority. Confined to the event loop. Source: docs/internals/health.md.
 */
public final class HealthEngine implements Engine<HealthInput, HealthEffect> {
    /** What the ring is to do with a message. */
    public enum Verdict {
        /** Handle it by Totem's rules. */
        PASS,
        /** Handle the join, and believe its failed list even if the sender was not in this node's last ring. */
        TRUST,
        /** Ignore it. */
        DROP
    }

    /** A pause is named as the cause for so many token timeouts. */
    private static final int PAUSE_KEPT_TOKENS = 10;

    private final int self;
    private final RingStatus ring;
    private final BooleanSupplier isQuorate;
    /** The upper half of each stamp. */
    private final long process;

    private final Peers peers = new Peers();
    private final Probation probation = new Probation();
    private final Exclusions exclusions = new Exclusions();
    private final Stalls stalls;
    private final Reserving reserving;
    private Roster roster;

    private long nowNanos;
    private boolean isReporting;
    private long nextSurveyNanos;
    private long lastSurveyNanos = NEVER;
    private long nextReportNanos;
    /** Until when this node asks for reports, and until when it answers because another node has asked. */
    private long asksUntilNanos = NEVER;

    private long answersUntilNanos = NEVER;
    /** The number of the last report. */
    private long reports;
    /** Agreement needs echoes of this report or a later one: the first after a pause or a new ring. */
    private long firstValidReport;

    private long resumedNanos = NEVER;
    private long lateNanos = NEVER;
    private long pauseNanos;

    /** The members and candidates at the last survey, and the sequence of that ring. */
    private long expected;

    private long candidates;
    private long lastSequence;
    private HealthReport.Choice choice = new HealthReport.Choice(0, 0, 0, 0);
    private boolean mayAdmit;
    /** Whether incumbents that are not late have a majority. If not, a pause is nothing to hold against this node. */
    private boolean areOthersSteady = true;

    /**
     * Creates the engine of node {@code self}.
     *
     * @param process random; tells the reports of this process from those of an earlier one
     */
    public HealthEngine(int self, ClusterConfig config, RingStatus ring, BooleanSupplier isQuorate, int process) {
        this.self = self;
        this.ring = ring;
        this.isQuorate = isQuorate;
        this.process = (long) process << Integer.SIZE;
        stalls = new Stalls(ring);
        reserving = new Reserving(ring);
        roster = new Roster(self, config);
        peers.list(roster);
    }

    /** Returns a packet of the ring as it is to be sent. */
    public byte[] marked(byte[] packet) {
        return roster.hasRules ? HealthMark.append(packet, roster.digest) : packet;
    }

    /** Returns the number of reports that this node has sent. */
    public long reports() {
        return reports;
    }

    /** Notes the time. Call it before any input reaches the ring, so that a pause of this process is not blamed on others. */
    public void observe(long now) {
        long due = Math.max(nowNanos, deadlineNanos());
        nowNanos = now;
        if (due >= now - roster.timers.reportNanos()) return;
        long pause = now - due;
        for (Peer peer : peers.all()) peer.excuse(now, pause);
        if (pause <= roster.timers.lateNanos()) return;
        pauseNanos = Math.max(pause, now - lateNanos < roster.timers.tokenNanos() ? pauseNanos : 0);
        resumedNanos = now;
        lateNanos = now;
        firstValidReport = reports + 1;
        mayAdmit = false;
        stalls.excuse(now);
        if (areOthersSteady) probation.paused(now, pause, roster.timers);
    }

    @Override
    public long deadlineNanos() {
        if (isReporting) return nextSurveyNanos;
        if (!roster.hasRules || ring.phase() == RingPhase.IDLE || ring.phase() == RingPhase.LEFT) return Long.MAX_VALUE;
        return isChanging() ? nowNanos : tokenDueNanos() + roster.timers.waitingNanos();
    }

    private boolean isChanging() {
        return ring.phase() != RingPhase.OPERATIONAL || ring.isSyncing() || ring.lastSequence() != lastSequence;
    }

    private long tokenDueNanos() {
        return Math.max(ring.tokenDueNanos(), resumedNanos);
    }

    @Override
    public void step(long now, HealthInput input, Effects<HealthEffect> out) {
        observe(now);
        if (input instanceof HealthInput.Received received) {
            onReport(received.report());
        } else if (input instanceof HealthInput.Store store) {
            stalls.update(now, store.progress().orElse(null), roster.timers);
        } else if (input instanceof HealthInput.PeerGone gone) {
            Peer peer = peers.find(gone.node());
            if (peer != null) onEnded(peer);
        } else if (input instanceof HealthInput.Reconfigured changed) {
            Roster next = new Roster(self, changed.config());
            if (next.digest == roster.digest) return;
            roster = next;
            peers.list(roster);
            isReporting = false;
            exclusions.clear(passing(out));
        } else {
            throw new IllegalArgumentException("unknown input " + input);
        }
    }

    private void onEnded(Peer peer) {
        peer.hasEnded = true;
        peer.report = null;
        beginReports(nowNanos);
        surveySoon();
    }

    private void onReport(HealthReport report) {
        Peer peer = peers.find(report.nodeId());
        if (peer == null) return;
        HealthTimers timers = roster.timers;
        boolean isAlike = report.digest() == roster.digest && report.echoes().size() == roster.size();
        long echo = isAlike ? recentNumber(report.echoes().get(Long.numberOfTrailingZeros(roster.self))) : 0;
        if (!peer.isNew(nowNanos, report, echo, timers)) return;
        // only a request starts the reports here; an answer that did would be answered for ever
        if (report.has(HealthReport.ASKS)) {
            beginReports(nowNanos);
            answersUntilNanos = nowNanos + timers.gapNanos();
        }
        HealthReport former = peer.report;
        peer.receive(nowNanos, report, echo, timers);
        if (!isAlike) peer.suspendsUntilNanos = nowNanos + timers.suspensionNanos();
        if (!isAlike || !isReporting) return;
        if (!ring.members().contains(peer.id)) heardOutsider();
        if (former == null) nextReportNanos = nowNanos;
        if (former == null || !former.choice().equals(report.choice()) || former.lost() != report.lost()) surveySoon();
    }

    /** Returns the number of this node's report with that stamp; 0 if it is none of those of the last 2 k. */
    private long recentNumber(long stamp) {
        long age = Integer.toUnsignedLong((int) reports - (int) stamp);
        boolean isRecent = (stamp ^ process) >>> Integer.SIZE == 0
                && age < reports
                && age <= 2 * roster.timers.tokenNanos() / roster.timers.reportNanos();
        return isRecent ? reports - age : 0;
    }

    private void heardOutsider() {
        beginReports(nowNanos);
        // long enough to see it fall silent
        asksUntilNanos = nowNanos + roster.timers.lostNanos();
    }

    /**
     * Decides whether the ring gets a message. Only those that can start or change a search are ever dropped.
     *
     * @param packet from which {@code message} was decoded
     */
    public Verdict screen(RingMessage message, byte[] packet) {
        int from = sender(message);
        Peer peer = from == 0 ? null : peers.find(from);
        if (peer == null) return Verdict.PASS;
        if (!(message instanceof Mcast)) noteMark(peer, HealthMark.read(packet));
        boolean isMember = ring.members().contains(from);
        if (message instanceof Join join && join.isLeave()) {
            if (Long.compareUnsigned(join.ringSeq(), ring.lastSequence()) >= 0) onEnded(peer);
            return Verdict.PASS;
        }
        if (!isMember) heardOutsider();
        if (isSuspended()) return Verdict.PASS;
        long chosen = isReporting ? choice.adopted() : roster.setOf(ring.members());
        if (!roster.isMajority(chosen)) return isTaken(peer) ? Verdict.DROP : Verdict.PASS;
        long searching = roster.setOf(ring.candidates());
        if ((chosen & peer.set) == 0 || ((searching & peer.set) == 0 && !mayAdmit)) return Verdict.DROP;
        if (!(message instanceof Join join)) return Verdict.PASS;
        // The reports settle a quarrel between two chosen nodes. If joins did, a sick node could have a healthy one
        // removed.
        return (roster.setOf(join.failed()) & chosen & searching) != 0 ? Verdict.DROP : Verdict.TRUST;
    }

    /** Returns the sender of a message that can concern a search, or else 0. */
    private int sender(RingMessage message) {
        if (message instanceof Mcast mcast) return ring.members().contains(mcast.systemFrom()) ? 0 : mcast.systemFrom();
        if (message instanceof Join join) return join.systemFrom();
        return message instanceof MergeDetect merge ? merge.systemFrom() : 0;
    }

    private void noteMark(Peer peer, OptionalInt digest) {
        peer.isPlain = digest.isEmpty();
        boolean isAlike = digest.equals(OptionalInt.of(roster.digest));
        peer.suspendsUntilNanos = isAlike ? NEVER : nowNanos + roster.timers.suspensionNanos();
    }

    /** Returns whether a peer belongs to a majority without this node. It would not answer a search. */
    private boolean isTaken(Peer peer) {
        if (peer.report == null || nowNanos - peer.receivedNanos > roster.timers.unheardNanos()) return false;
        long theirs = peer.report.choice().adopted();
        return roster.isMajority(theirs)
                && (theirs & roster.self) == 0
                && !ring.members().contains(peer.id);
    }

    private long inRing() {
        return roster.setOf(ring.members()) | roster.setOf(ring.candidates());
    }

    /** Returns the members and candidates without the rules, and the nodes that were heard without them lately. */
    private long strangers() {
        return (peers.where(Peer::isKnownPlain) & inRing()) | peers.where(peer -> nowNanos < peer.suspendsUntilNanos);
    }

    private boolean isMixed() {
        return (strangers() & peers.where(Peer::isKnownPlain)) != 0;
    }

    /** A member that may be a stranger, or that hears one, suspends the rules, too. */
    private boolean isSuspended() {
        long doubtful = peers.where(peer -> peer.isPlain
                || (peer.has(HealthReport.SUSPENDED) && nowNanos - peer.receivedNanos <= roster.timers.unheardNanos()));
        return (strangers() | (doubtful & inRing())) != 0;
    }

    /** Starts the reports, unless they run. The silence of the members counts from {@code sinceNanos}. */
    private void beginReports(long sinceNanos) {
        if (isReporting) return;
        isReporting = true;
        nextSurveyNanos = nowNanos;
        nextReportNanos = nowNanos;
        expected = roster.setOf(ring.members());
        candidates = expected;
        choice = new HealthReport.Choice(0, expected, 0, expected);
        mayAdmit = false;
        long since = Math.min(sinceNanos, Math.max(tokenDueNanos(), nowNanos - roster.timers.waitingNanos()));
        for (Peer peer : peers.all()) {
            peer.report = null;
            if ((peer.set & expected) != 0) peer.expect(since, nowNanos);
            else peer.expect(NEVER, NEVER);
        }
        stalls.begin(since);
    }

    private void surveySoon() {
        long soonNanos = Math.max(nowNanos, lastSurveyNanos + roster.timers.reportNanos() / 4);
        nextSurveyNanos = Math.min(nextSurveyNanos, soonNanos);
    }

    @Override
    public void tick(long now, Effects<HealthEffect> out) {
        observe(now);
        if (now < deadlineNanos()) return;
        HealthTimers timers = roster.timers;
        beginReports(now);
        if (isChanging() || now - tokenDueNanos() >= timers.waitingNanos() || stalls.isInterrupted(now, timers))
            asksUntilNanos = Math.max(asksUntilNanos, now + timers.gapNanos());
        survey(out);
        lastSurveyNanos = now;
        nextSurveyNanos = nextReportNanos;
        isReporting = now < Math.max(asksUntilNanos, answersUntilNanos);
        out.add(new HealthEffect.Pass(new NodeEffect.AskStore()));
    }

    private void survey(Effects<HealthEffect> out) {
        HealthTimers timers = roster.timers;
        followRing();
        Survey survey = new Survey(nowNanos, roster, peers, ring);
        survey.giveUp(survey.members & survey.reporting & peers.where(this::hasLostItsRing));
        boolean isSuspended = isSuspended();
        survey.flags = flags(survey);
        if (!isSuspended && reserving.update(nowNanos, peers, survey.reporting, timers, out))
            survey.flags |= HealthReport.UNRESERVED;
        HealthReport.Store store = stalls.store(roster);
        HealthReport.Choice former = choice;
        choice = survey.choose(store, stalls.followsRemoval(nowNanos, timers));

        boolean isAgreed = !isSuspended && isAgreed();
        boolean isReady = isAgreed && reserving.areReady(peers, choice.adopted());
        long sequencer = roster.setOf(store.sequencer());
        Steering steering =
                new Steering(roster, ring, survey, choice.adopted(), isAgreed, isReady, sequencer, tokenDueNanos());
        mayAdmit = isReady && steering.mayAct();
        if (mayAdmit && survey.isOutside()) probation.tries(survey.basis);

        HealthReport report = report(survey, store);
        if (nowNanos >= nextReportNanos || !choice.equals(former)) send(report, out);
        if (isSuspended) {
            exclusions.clear(passing(out));
        } else {
            steering.act(nowNanos, out);
            exclusions.update(nowNanos, roster, peers, survey, report, passing(out));
        }
    }

    /** A node that has just become a candidate or a member gets time for its first proof. */
    private void followRing() {
        long members = roster.setOf(ring.members());
        long present = inRing();
        for (Peer peer : peers.in(present & ~expected)) peer.expect(nowNanos, nowNanos);
        long nextCandidates = roster.setOf(ring.candidates());
        if ((expected & ~present) != 0 || (candidates & ~nextCandidates) != 0) stalls.removed(nowNanos);
        expected = present;
        candidates = nextCandidates;
        if (ring.lastSequence() == lastSequence) return;
        lastSequence = ring.lastSequence();
        firstValidReport = reports + 1;
        for (Peer peer : peers.in(members)) peer.hasEnded = false;
    }

    /** A member that has restarted with an empty directory answers, but the ring takes its joins for recordings. */
    private boolean hasLostItsRing(Peer peer) {
        return peer.report != null
                && peer.echoed >= firstValidReport
                && Long.compareUnsigned(peer.report.ring().highest(), ring.lastSequence()) < 0;
    }

    private int flags(Survey survey) {
        HealthTimers timers = roster.timers;
        if (!survey.isInside()) stalls.excuse(nowNanos);
        int flags = stalls.flags(nowNanos, isQuorate.getAsBoolean(), timers);
        if (nowNanos < asksUntilNanos && !isMixed()) flags |= HealthReport.ASKS;
        if (strangers() != 0) flags |= HealthReport.SUSPENDED;
        if (nowNanos - lateNanos < timers.lostNanos()) flags |= HealthReport.LATE;
        areOthersSteady = !survey.isOutside() || roster.isMajority(survey.incumbents & ~survey.with(HealthReport.LATE));
        if (survey.isInside()) probation.inside(nowNanos);
        else if (!survey.isOutside()) probation.alone();
        else probation.outside(nowNanos, survey.basis, survey.incumbents & ~survey.reporting, timers);
        boolean isNeeded = (survey.with(HealthReport.WORKS) & survey.incumbents) == 0;
        if (survey.isOutside() && !isNeeded && probation.waits(nowNanos, timers)) flags |= HealthReport.WAITS;
        return flags;
    }

    private boolean isAgreed() {
        long chosen = choice.adopted();
        long agreeing = peers.where(peer -> peer.report != null
                && peer.report.choice().adopted() == chosen
                && peer.report.choice().basis() == choice.basis()
                && peer.echoed >= firstValidReport
                && nowNanos - peer.proofNanos <= roster.timers.gapNanos());
        return roster.isMajority(chosen) && (chosen & ~agreeing) == roster.self;
    }

    private HealthReport report(Survey survey, HealthReport.Store store) {
        List<Long> echoes = new ArrayList<>(roster.size());
        for (Peer peer : peers.all()) echoes.add(peer.stamp);
        echoes.add(Long.numberOfTrailingZeros(roster.self), 0L);
        boolean isPauseRecent = nowNanos - lateNanos < PAUSE_KEPT_TOKENS * roster.timers.tokenNanos();
        return new HealthReport(
                self,
                0,
                roster.digest,
                process | Integer.toUnsignedLong((int) (reports + 1)),
                survey.flags,
                isPauseRecent ? (int) Math.min(0xFFFF, pauseNanos / MILLI) : 0,
                new HealthReport.Ring(
                        ring.lastSequence(), survey.members, ring.highestSequence(), ring.reservedSequence()),
                survey.heard,
                survey.lost,
                store,
                choice,
                echoes);
    }

    /** A ring with a daemon or an earlier release gets no reports, unless a node asks that has not met it. */
    private void send(HealthReport report, Effects<HealthEffect> out) {
        nextReportNanos = nowNanos + roster.timers.reportNanos();
        if (isMixed() && nowNanos >= answersUntilNanos) return;
        reports++;
        out.add(new HealthEffect.Pass(new NodeEffect.Send(NodeEffect.Route.OTHERS, 0, report.encode())));
    }

    private static Effects<NodeEffect> passing(Effects<HealthEffect> out) {
        return effect -> out.add(new HealthEffect.Pass(effect));
    }
}
