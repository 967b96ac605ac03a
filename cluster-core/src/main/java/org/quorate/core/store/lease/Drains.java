package org.quorate.core.store.lease;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.quorate.engine.Effects;

/** The offers that leave this node. Finds a target for each service that runs here, and withdraws the other offers. */
final class Drains implements Departures.Failures {
    /** Targets that keep failing are not tried faster than this. */
    private static final long REST_NANOS = LeaseTimes.SECOND;

    private static final long NEVER = Long.MAX_VALUE;

    private static final class Drain {
        /** The sessions that have failed since all were tried. */
        final Set<Long> failed = new HashSet<>();

        /** The sessions that cannot take the state. */
        final Set<Long> unable = new HashSet<>();

        boolean isPatient = true;
        boolean isWithdrawn;
        long restUntilNanos;
    }

    private final long session;
    private final OwnClaims claims;

    /** By number of the request. */
    private final SortedMap<Long, Drain> drains = new TreeMap<>();

    private long deadlineNanos = NEVER;

    Drains(long session, OwnClaims claims) {
        this.session = session;
        this.claims = claims;
    }

    void add(HandoverInput.Drain asked) {
        for (long number : asked.numbers()) {
            Drain drain = drains.computeIfAbsent(number, first -> new Drain());
            drain.isPatient &= !asked.patience().isZero();
        }
    }

    @Override
    public boolean failed(long number, long target, boolean isLasting) {
        Drain drain = drains.get(number);
        if (drain == null) return false;
        drain.failed.add(target);
        if (isLasting) drain.unable.add(target);
        return true;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Withdraws the offers that wait, unless a service may be on its way to them. A service can move if there is quorum and another node. */
    void withdraw(Arrivals arrivals, boolean canMove, Effects<LeaseEffect> out) {
        deadlineNanos = NEVER;
        drains.keySet().removeIf(number -> !claims.has(number));
        drains.forEach((number, drain) -> {
            boolean isIdle = waits(number) && !arrivals.isAwaited(number);
            if (isIdle || (!canMove && !drain.isPatient)) withdraw(number, drain, out);
        });
    }

    private boolean waits(long number) {
        return claims.isOpen(number) && claims.token(number) == 0;
    }

    private void withdraw(long number, Drain drain, Effects<LeaseEffect> out) {
        if (drain.isWithdrawn) return;
        drain.isWithdrawn = true;
        out.add(new HandoverEffect.Withdraw(number));
        if (waits(number)) claims.release(number, "", out); // at once, so that it confirms no state
    }

    /** Finds targets for the services that run here. Only while the store serves. */
    void move(long nowNanos, LeaseRecords records, Departures departures, Effects<LeaseEffect> out) {
        drains.forEach((number, drain) -> {
            Claim held = records.claim(new Claim.Id(session, number));
            if (held == null || claims.token(number) == 0 || drain.isWithdrawn) return;
            long present = records.target(held.name());
            if ((present != 0 && !drain.failed.contains(present)) || !departures.mayRedirect(held.name(), records))
                return;
            Optional<Session> next = choose(held.name(), drain, records);
            if (next.isEmpty()) {
                if (!drain.isPatient) withdraw(number, drain, out);
            } else if (next.get().id() != present && nowNanos < drain.restUntilNanos) {
                deadlineNanos = Math.min(deadlineNanos, drain.restUntilNanos);
            } else if (next.get().id() != present) {
                drain.restUntilNanos = nowNanos + REST_NANOS;
                departures.redirect(held.name(), next.get(), out);
            }
        });
    }

    private Optional<Session> choose(String name, Drain drain, LeaseRecords records) {
        Scheduler scheduler = new Scheduler(records);
        LongPredicate isUntried = other -> other != session && !drain.failed.contains(other);
        return scheduler.best(scheduler.group(name), isUntried).or(() -> {
            drain.failed.retainAll(drain.unable);
            return scheduler.best(scheduler.group(name), isUntried);
        });
    }
}
