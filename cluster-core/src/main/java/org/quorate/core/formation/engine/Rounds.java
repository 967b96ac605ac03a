package org.quorate.core.formation.engine;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.quorate.core.config.FormationPhase;
import org.quorate.core.join.inquiry.Answer;

/** Decides when the replica asks the others. One round is under way at a time. */
final class Rounds {
    private static final Duration UNTIL_READY = Duration.ofSeconds(1);
    private static final Duration WHILE_INCOMPLETE = Duration.ofSeconds(5);
    private static final Duration AT_REST = Duration.ofSeconds(30);
    /** The least time between the beginnings of two rounds, whatever other replicas do. */
    static final Duration LEAST_GAP = Duration.ofMillis(100);

    private final Replica replica;
    private final Supplier<Set<InetSocketAddress>> addresses;
    private final Supplier<List<Answer.Present>> settled;
    private Set<InetSocketAddress> asked = Set.of();
    private long dueAt;
    private long begunAt;
    /** When the last round that has ended began. */
    private long lastBegunAt;

    private boolean isAsking;
    /** Whether the round under way has shown the others an identity that this replica no longer has. */
    private boolean isVoid;

    private boolean hasNews;

    Rounds(Replica replica, Supplier<Set<InetSocketAddress>> addresses, Supplier<List<Answer.Present>> settled) {
        this.settled = settled;
        this.replica = replica;
        this.addresses = addresses;
    }

    void askIn(Duration delay) {
        dueAt = Math.min(dueAt, Math.max(replica.now() + delay.toNanos(), begunAt + LEAST_GAP.toNanos()));
    }

    /** Something has changed that the round under way may not show. */
    void hurry() {
        hasNews = true;
        askIn(Duration.ZERO);
    }

    /** A founder calls the others only when it can admit them. */
    void onNewIdentity(boolean isFounder) {
        isVoid = isAsking;
        dueAt = isFounder ? Long.MAX_VALUE : replica.now();
    }

    void apply() {
        if (isAsking || replica.isChangingIdentity()) return;
        askIn(pace());
        if (!replica.hasReached(dueAt)) return;
        isAsking = true;
        isVoid = false;
        hasNews = false;
        begunAt = replica.now();
        dueAt = Long.MAX_VALUE;
        asked = addresses.get();
        // the handshakes of a round would be a third of what an idle node does
        replica.emit(new FormationEffect.Ask(List.copyOf(asked), pace().equals(AT_REST) ? settled.get() : List.of()));
    }

    private Duration pace() {
        if (!replica.is(FormationPhase.FORMED) || !replica.node.isReady()) return UNTIL_READY;
        return replica.roster.stream().allMatch(replica::sees) ? AT_REST : WHILE_INCOMPLETE;
    }

    /** Ends the round, and returns whether the replica may act on it. */
    boolean end() {
        boolean counts = isAsking && !isVoid;
        isAsking = false;
        lastBegunAt = begunAt;
        return counts;
    }

    /** Asks again soon if the round has brought new addresses, and returns whether it has. */
    boolean followUp(Findings found) {
        if (replica.node.isReady()) return false;
        boolean hasMore = addresses.get().stream().anyMatch(each -> !asked.contains(each) && !found.hasAsked(each));
        if (hasMore) hurry();
        return hasMore;
    }

    boolean hasNews() {
        return hasNews;
    }

    long lastBegunAt() {
        return lastBegunAt;
    }
}
