package org.quorate.core.join.server;

import java.time.Duration;
import java.util.List;
import org.quorate.core.join.wire.JoinMessage.Refused;
import org.quorate.core.join.wire.JoinRefusal;

/** Ends a session with an answer to the peer. */
final class Rejection extends Exception {
    private static final long serialVersionUID = 1L;
    final JoinCounter counter;
    final transient Refused answer;

    Rejection(JoinCounter counter, Refused answer) {
        super(answer.message());
        this.counter = counter;
        this.answer = answer;
    }

    Rejection(JoinCounter counter, JoinRefusal reason, String message) {
        this(counter, Refused.of(reason, message));
    }

    static Rejection outOfOrder() {
        return new Rejection(JoinCounter.DROPPED_MALFORMED, JoinRefusal.MALFORMED, "unexpected message");
    }

    static Rejection tooEarly(long waitNanos) {
        long millis = Duration.ofNanos(waitNanos).toMillis() + 1;
        return new Rejection(
                JoinCounter.REFUSED_TOO_EARLY,
                new Refused(
                        JoinRefusal.TRY_LATER,
                        "too many attempts have failed; try again in " + (millis + 999) / 1000 + " s",
                        millis,
                        List.of()));
    }
}
