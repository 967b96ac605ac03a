package org.quorate.core.join.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Handshakes of strangers are few, those of members and joiners are not counted. */
class ConnectionLimitTest {
    private static final long SECOND = 1_000_000_000;
    private final ConnectionLimit limit = new ConnectionLimit(4);

    private boolean converse(String source, boolean proved, long now) {
        if (!limit.begin(source, now)) return false;
        if (proved) limit.refund(source);
        limit.end(source);
        return true;
    }

    private int strangers(String source, int tries, long now) {
        int begun = 0;
        for (int i = 0; i < tries; i++) if (converse(source, false, now)) begun++;
        return begun;
    }

    @Test
    void aSourceBeginsOneConversationASecondWithoutAProofOnceItHasHadItsBurst() {
        long now = Long.MAX_VALUE - SECOND; // the clock rolls over
        assertThat(strangers("a", 100, now)).isEqualTo(ConnectionLimit.BURST);
        assertThat(strangers("a", 100, now + 10 * SECOND)).isEqualTo(10);
        assertThat(strangers("b", 1, now + 10 * SECOND)).isEqualTo(1);
    }

    @Test
    void thoseWhoProveThemselvesAreNotCounted() {
        for (int i = 0; i < 1000; i++) assertThat(converse("a", true, 0)).isTrue();
    }

    @Test
    void allSourcesTogetherHaveALimitThatALotOfThemCannotPass() {
        int begun = 0;
        for (int i = 0; i < 3000; i++) begun += strangers("s" + i, 1, i * SECOND / 1000);
        assertThat(begun).isBetween(ConnectionLimit.BURST_OF_ALL + 50, ConnectionLimit.BURST_OF_ALL + 61);
    }

    @Test
    void aSourceHasFourConversationsAtATime() {
        for (int i = 0; i < 4; i++) assertThat(limit.begin("a", 0)).isTrue();
        assertThat(limit.begin("a", 0)).isFalse();
        limit.end("a");
        assertThat(limit.begin("a", 0)).isTrue();
    }
}
