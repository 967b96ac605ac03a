package org.quorate.qa.pods;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The checker of the tests on pods finds what it is meant to find. */
class HistoryTest {
    private static final String FIRST = "held a 10 lock 1 10 100";
    private static final String SECOND = "held b 50 lock 2 50 150";

    @Test
    void findsALostWrite() {
        History history = new History(List.of("write a 12 one 10", "write a 50 two 20"));
        history.checkWrites("a", Set.of("one", "two", "unacknowledged"));
        assertThatThrownBy(() -> history.checkWrites("a", Set.of("two"))).hasMessageContaining("path=one");
        assertThat(history.longestPause(0)).isEqualTo(Duration.ofNanos(30));
    }

    @Test
    void aLeaseCountsForAsLongAsItWasPromised() {
        assertThatThrownBy(new History(List.of(FIRST, SECOND))::checkLeases).hasMessageContaining("overlaps");
        assertThatThrownBy(new History(List.of(FIRST, "release a 51 lock 1", SECOND))::checkLeases)
                .hasMessageContaining("overlaps");
        new History(List.of(FIRST, "release a 49 lock 1", SECOND)).checkLeases();
        new History(List.of(FIRST, "close a 49", SECOND)).checkLeases();
    }

    @Test
    void onlyTheSameNodeEndsALeaseByStartingAgain() {
        new History(List.of("start a 1 key", FIRST, "start b 49 key", SECOND)).checkLeases();
        assertThatThrownBy(new History(List.of("start a 1 key", FIRST, "start b 49 other", SECOND))::checkLeases)
                .hasMessageContaining("overlaps");
    }

    @Test
    void findsATokenThatDoesNotGrow() {
        assertThatThrownBy(new History(List.of("store a 1 id", FIRST, "held b 200 lock 1 200 300"))::checkLeases)
                .hasMessageContaining("follows");
    }
}
