package org.quorate.core.protocol.health;

import static org.quorate.core.protocol.health.HealthTimers.NEVER;

/**
 * Decides for how long this node stays outside a working majority. It must run steadily, and reach the same incumbents,
 * for 0.4 s before its first entry and for 1 s after a removal. Each further removal or failed entry doubles that, up to
 * 32 times; 20 k inside forgive all.
 *
 * <p>The pause that counts as unsteady grows while the node waits, so one that is slow but never silent gets in.
 */
final class Probation {
    private static final int MAX_DOUBLINGS = 5;
    private static final int FORGIVEN_AFTER_TOKENS = 20;
    /** The tolerated pause grows by the time outside divided by this. */
    private static final int TOLERANCE_PART = 16;

    private int removals;
    private boolean wasInside;
    private long enteredNanos;
    /** The ring of the incumbents that this node has tried to enter; 0 if none. */
    private long triedBasis;

    private long outsideNanos = NEVER;
    private long steadyNanos;
    /** The incumbents that this node does not hear; all bits if it hears no majority. */
    private long unreached = -1;

    /** This node is in the newest ring with a majority. */
    void inside(long nowNanos) {
        if (!wasInside) enteredNanos = nowNanos;
        wasInside = true;
        triedBasis = 0;
        outsideNanos = NEVER;
    }

    /**
     * A majority has the ring {@code basis} without this node.
     *
     * @param unreachedNow the incumbents that this node does not hear
     */
    void outside(long nowNanos, long basis, long unreachedNow, HealthTimers timers) {
        if (wasInside && nowNanos - enteredNanos > FORGIVEN_AFTER_TOKENS * timers.tokenNanos()) removals = 0;
        boolean isRemoved = wasInside || (triedBasis != 0 && triedBasis != basis);
        if (isRemoved) {
            removals = Math.min(removals, MAX_DOUBLINGS) + 1;
            wasInside = false;
            triedBasis = 0;
        }
        if (outsideNanos == NEVER) outsideNanos = nowNanos;
        if (isRemoved || unreachedNow != unreached) steadyNanos = nowNanos;
        unreached = unreachedNow;
    }

    /** This node hears no ring with a majority. */
    void alone() {
        unreached = -1;
    }

    void tries(long basis) {
        triedBasis = basis;
    }

    void paused(long nowNanos, long pauseNanos, HealthTimers timers) {
        long waitedNanos = outsideNanos == NEVER ? 0 : nowNanos - outsideNanos;
        long tolerated = Math.min(timers.tokenNanos() / 4, timers.lateNanos() + waitedNanos / TOLERANCE_PART);
        if (pauseNanos > tolerated) steadyNanos = nowNanos;
    }

    boolean waits(long nowNanos, HealthTimers timers) {
        long waitNanos = removals == 0 ? timers.waitingNanos() : timers.probationNanos() << (removals - 1);
        return nowNanos - steadyNanos < waitNanos;
    }
}
