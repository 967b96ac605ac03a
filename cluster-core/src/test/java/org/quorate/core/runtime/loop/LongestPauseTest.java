package org.quorate.core.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What counts as a pause of the event loop, and for how long. */
class LongestPauseTest {
    private static final long SECOND = 1_000_000_000L;

    private final LongestPause pause = new LongestPause();

    @Test
    void onlyLatenessAfterTheStartCountsAndItIsForgotten() {
        pause.observe(0, Long.MAX_VALUE);
        pause.observe(5 * SECOND, SECOND);
        pause.observe(60 * SECOND, Long.MAX_VALUE);
        pause.observe(60 * SECOND, 0);
        assertThat(pause.get()).isZero();

        pause.observe(63 * SECOND, 61 * SECOND);
        pause.observe(700 * SECOND, 700 * SECOND);
        assertThat(pause.get()).hasSeconds(2);

        pause.observe(1400 * SECOND, 1400 * SECOND);
        assertThat(pause.get()).isZero();
    }
}
