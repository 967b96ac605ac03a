package org.quorate.qa.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.qa.interop.StoreHistory.Problem;

/** The check of the store's history accepts what is possible, and finds each kind of problem. */
class StoreHistoryTest {
    private static final String FIRST = "write a x -1 10 .\ndone a 20 1 .\n";

    @Test
    void acceptsWhatIsPossible() {
        StoreHistory history = StoreHistory.of((FIRST + """
                write b x 1 30 .
                write c x 1 30 .
                write d y 0 35 .
                write e y -1 36 .
                failed c CONFLICT .
                done b 50 2 .
                read 25 40 1 x=1:a .
                read 45 60 3 x=2:b y=3:d .
                seen -1 70 1 x=1:a .
                seen -1 70 3 y=3""").lines());
        assertThat(history.problems()).isEmpty();
        assertThat(history)
                .hasToString("5 writes: 2 complete, 1 failed, 2 unknown (1 of them took effect); 2 reads;"
                        + " LOST 0; STALE 0; DUPLICATED 0; DENIED 0");
    }

    @Test
    void findsALostChange() {
        finds(Problem.LOST, "write b y -1 10 .", "done b 20 1 .");
        finds(Problem.LOST, "write b x 0 10 .", "done b 30 2 ."); // does not notice the first change
        finds(Problem.LOST, "write b x -1 30 .", "done b 40 3 ."); // nobody has made version 2
    }

    @Test
    void findsAnOldVersion() {
        finds(Problem.STALE, "read 30 40 0 .");
        finds(Problem.STALE, "read 30 40 1 .");
        finds(Problem.STALE, "write b x -1 30 .", "done b 40 2 .", "read 30 50 2 x=1:a .");
        finds(
                Problem.STALE,
                "write b x -1 30 .",
                "done b 40 2 .",
                "write c x -1 25 .",
                "done c 45 3 .",
                "read 46 47 2 x=2:b .");
    }

    @Test
    void findsAChangeThatIsMadeTwice() {
        finds(Problem.DUPLICATED, "write b x -1 30 .", "done b 40 2 .", "seen -1 50 3 x=3:a .");
    }

    @Test
    void findsAChangeThatWasDenied() {
        finds(Problem.DENIED, "write b x -1 30 .", "failed b READ_ONLY .", "seen -1 50 2 x=2:b .");
    }

    private static void finds(Problem kind, String... lines) {
        List<String> problems =
                StoreHistory.of(Stream.concat(FIRST.lines(), Stream.of(lines))).problems();
        assertThat(problems).hasSize(1).first().asString().startsWith(kind + ": ");
    }
}
