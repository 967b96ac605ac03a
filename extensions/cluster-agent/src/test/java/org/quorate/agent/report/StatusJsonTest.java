package org.quorate.agent.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.agent.json.JsonObject;

/** The JSON form is an interface: its names, order and units stay. */
class StatusJsonTest {
    @Test
    void statusOfAQuorateCluster() {
        assertThat(StatusJson.status(Samples.quorate())).hasToString(GoldenFile.json("quorate-status.json"));
    }

    @Test
    void statusWithoutQuorumSaysWhyAndWhatWouldHelp() {
        assertThat(StatusJson.status(Samples.inquorate())).hasToString(GoldenFile.json("inquorate-status.json"));
    }

    @Test
    void withoutANodeTheFieldsAreTheSame() {
        JsonObject none = StatusJson.notRunning("STANDALONE", "no cluster");
        assertThat(none.text("state")).hasValue("STANDALONE");
        assertThat(none.text("text").orElseThrow()).contains("Name:             none", "\nno cluster.\n");
        assertThat(List.of("cluster", "nodeId", "ringId", "quorate", "quorum", "members", "links", "peers"))
                .allMatch(none::has)
                .allMatch(StatusJson.status(Samples.quorate())::has);
    }

    @Test
    void everyReportNamesItsSchema() {
        assertThat(StatusJson.nodes(Samples.quorate()).number("schema")).hasValue(1);
        assertThat(StatusJson.links(Samples.quorate()).number("schema")).hasValue(1);
        assertThat(StatusJson.members(Samples.quorate()).number("schema")).hasValue(1);
    }
}
