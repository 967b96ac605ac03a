package org.quorate.qa.interop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LockHistoryTest {
    private static final String CORRECT =
            "valid 7 10 1, write 7, done 7 100, valid 7 20 1, valid 8 30 2, write 8, done 8 101, total 9 2 2 1, ";

    private static LockHistory with(String events) {
        return new LockHistory((CORRECT + events + ", ").replace(", ", " .\n"));
    }

    @Test
    void aLateWriteThatTheStoreRejectsIsNoProblem() {
        LockHistory history = with("write 7, rejected 7");
        assertThat(history.lateInFile()).containsExactly(7L);
        assertThat(history.problems()).isEmpty();
        assertThat(history.overlaps()).isEmpty();
    }

    @Test
    void overlappingLeasesAndFallingTokensAreFound() {
        assertThat(with("valid 7 31 1").overlaps()).containsExactly(8L);
        assertThat(with("valid 6 40 3").overlaps()).containsExactly(7L);
    }

    @Test
    void sharedTokensAndWrongCountersAreFound() {
        assertThat(with("valid 8 31 3").problems()).containsExactly("several nodes had the tokens [8]");
        assertThat(with("write 7, done 7 102, total 9 2 3 1").problems())
                .containsExactly("the store accepted late writes of [7]", "the counter is 2 after 3 additions");
        assertThat(with("total 9 1 1 1").problems()).containsExactly("acknowledged additions are missing");
        assertThat(with("write 8, rejected 8, total 9 3 3 1").problems())
                .containsExactly("rejected additions were made");
    }
}
