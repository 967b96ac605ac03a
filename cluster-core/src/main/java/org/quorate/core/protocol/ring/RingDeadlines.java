package org.quorate.core.protocol.ring;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The ring's deadlines, one for each timer. */
@SuppressWarnings("EnumOrdinal") // an EnumMap would box five times for each token
final class RingDeadlines {
    /** The timers, in the order in which simultaneous ones fire. Source: totem.md sections 2.4 and 3. */
    enum Timer {
        /** No token arrived in time: it is lost. */
        TOKEN,
        /** The token is late enough for a warning. */
        TOKEN_WARNING,
        /** Send the last token again. */
        RETRANSMIT,
        /** The token has taken much longer than its last rotations: repeat it early. */
        OVERDUE,
        /** The token is late on a busy ring: also send it over the other links. */
        ELSEWHERE,
        /** Pass on a token that was held on an idle ring. */
        HOLD,
        /** Announce an idle ring to other rings. */
        MERGE,
        /** Send the join message again. */
        JOIN,
        /** Give up the nodes that have not agreed. */
        CONSENSUS,
        /** Note that this process is running. */
        PAUSE_STAMP
    }

    private static final long OFF = Long.MAX_VALUE;

    private static final Timer[] TIMERS = Timer.values();

    private final long[] due = new long[TIMERS.length];

    RingDeadlines() {
        clear();
    }

    void set(Timer timer, long atNanos) {
        due[timer.ordinal()] = atNanos;
    }

    void cancel(Timer timer) {
        set(timer, OFF);
    }

    /** Postpones a timer that is set. */
    void putOff(Timer timer, long nanos) {
        if (isSet(timer)) due[timer.ordinal()] += nanos;
    }

    /** Lets a timer that is set fire no earlier than {@code atNanos}. */
    void notBefore(Timer timer, long atNanos) {
        due[timer.ordinal()] = Math.max(due[timer.ordinal()], atNanos);
    }

    void clear() {
        Arrays.fill(due, OFF);
    }

    boolean isSet(Timer timer) {
        return due[timer.ordinal()] != OFF;
    }

    long earliest() {
        return due[first()];
    }

    /** Removes and returns the first timer that is due at {@code nowNanos}; null if none is. */
    @Nullable
    Timer takeDue(long nowNanos) {
        int first = first();
        if (due[first] == OFF || due[first] > nowNanos) return null;
        due[first] = OFF;
        return TIMERS[first];
    }

    private int first() {
        int first = 0;
        for (int i = 1; i < due.length; i++) if (due[i] < due[first]) first = i;
        return first;
    }
}
