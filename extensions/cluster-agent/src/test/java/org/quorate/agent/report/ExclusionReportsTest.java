package org.quorate.agent.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.ClusterStatus;
import org.quorate.agent.json.JsonObject;

/** Every report on the membership says who is left out, and why. */
class ExclusionReportsTest {
    private final ClusterStatus status = Samples.leftOut();

    @Test
    void theStatusHasALineForEachNodeInItsFirstSection() {
        assertThat(StatusText.status(status, ZoneOffset.UTC))
                .containsSubsequence(
                        "\nLeft out:         apple (disk): Node 1 needs 4.0 s",
                        "\nLeft out:         node 2 (local, links): Node 2 cannot reach node 10.\n",
                        "Quorum information")
                .doesNotContain("\nfor a write");
    }

    @Test
    void membersAndTheExplanationNameThemToo() {
        for (String text : List.of(StatusText.members(status, ZoneOffset.UTC), StatusText.explanation(status)))
            assertThat(text).contains("\nLeft out: apple (disk): ").doesNotContain("\nfor a write");
    }

    @Test
    void jsonHasTheCauseAndThePeers() {
        for (JsonObject report :
                List.of(StatusJson.status(status), StatusJson.members(status), StatusJson.explanation(status))) {
            assertThat(report.objects("exclusions").get(1))
                    .hasToString("{\"nodeId\":2,\"name\":\"node 2\",\"local\":true,\"cause\":\"LINKS\",\"peers\":[10],"
                            + "\"message\":\"Node 2 cannot reach node 10.\"}");
            assertThat(report.object("restoreQuorum").orElseThrow().isTrue("withinReach"))
                    .isTrue();
        }
    }
}
