package org.quorate.cli.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The quickstart ends well; it checks its own steps, so this is a test of the whole library on real sockets. */
@Timeout(90)
class QuickstartTest {
    @Test
    void everythingHappensAsItShould() throws Exception {
        StringWriter text = new StringWriter();
        List<String> foldersBefore = folders();

        Quickstart.run(new PrintWriter(text));

        assertThat(text.toString())
                .contains("All three nodes are quorate")
                .contains("Quorate:          Yes\n")
                .contains("All received them in the same order")
                .contains("The membership never changed")
                .contains("Quorate: 2 of 3 votes, 2 needed")
                .contains("is a member again after")
                .contains("Events of node 3:")
                .contains("All steps succeeded");
        assertThat(folders()).as("nothing stays behind").isEqualTo(foldersBefore);
        assertThat(Thread.getAllStackTraces().keySet().stream().map(Thread::getName))
                .as("no thread stays behind")
                .noneMatch(name -> name.startsWith("cluster-") || name.startsWith("quickstart-"));
    }

    private static List<String> folders() throws Exception {
        try (var all = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return all.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith("quorate-quickstart-"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    @Tag("long")
    void withAnArbiterOneOfTwoNodesContinues() {
        StringWriter text = new StringWriter();
        ArbiterQuickstart.run(new PrintWriter(text));
        assertThat(text.toString()).containsSubsequence("Node 2 continues", "Node 1 continues", "Node 2 must wait");
    }
}
