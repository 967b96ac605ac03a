package org.quorate.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.config.NameRule.Problem;
import org.quorate.testkit.Json;

/** Names of nodes and clusters, and what follows {@code --link0} on a command line. */
class NameRuleTest {
    @Test
    void theCasesOfTheVectors() {
        Json cases = Json.resource("pvecm/cases.json");
        for (Json each : cases.get("node_names").items())
            assertThat(NameRule.NODE.problemOf(each.get("name").text()).isEmpty())
                    .as(each.get("name").text())
                    .isEqualTo(each.get("valid").bool());
        assertThat(NameRule.CLUSTER.maxChars())
                .isEqualTo(cases.get("cluster_name_max").integer());
    }

    @Test
    void theLongestNamesAreTakenAndNoLongerOne() {
        assertThat(NameRule.CLUSTER.problemOf("c".repeat(15))).isEmpty();
        assertThat(NameRule.CLUSTER.problemOf("c".repeat(16))).contains(Problem.TOO_LONG);
        assertThat(NameRule.NODE.problemOf("n".repeat(63))).isEmpty();
        assertThat(NameRule.NODE.problemOf("n".repeat(64))).contains(Problem.TOO_LONG);
    }

    @ParameterizedTest
    @CsvSource({
        "'',EMPTY,is empty",
        "a b,WRONG_CHARACTER,a b",
        "äpfel,WRONG_CHARACTER,äpfel",
        "-,HYPHEN_AT_AN_END,hyphen",
        "a-,HYPHEN_AT_AN_END,a-"
    })
    void theReasonAndASentenceWithTheName(String name, Problem problem, String part) {
        assertThat(NameRule.NODE.problemOf(name)).contains(problem);
        assertThatThrownBy(() -> NameRule.NODE.checked(name))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(Code.NAME_INVALID))
                .hasMessageContaining(part);
    }

    @Test
    void aVeryLongNameIsCutInTheSentence() {
        assertThat(NameRule.NODE.message(Problem.TOO_LONG, "x".repeat(100_000))).hasSizeLessThan(200);
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1,0,0", "10.0.0.1,255,65535", "apple.garden.org,7,0", "fe80::1%eth0,0,0", "fd00::1,0,0"})
    void aLinkIsAccepted(String address, int priority, int port) {
        assertThat(new LinkParameter(address, priority, port).address()).isEqualTo(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",", "a,b", "a b", "a{", "a\nb", "=a", "äpfel"})
    void aLinkWithAnInvalidAddressIsRefused(String address) {
        assertThatThrownBy(() -> new LinkParameter(address, 0)).isInstanceOf(ClusterException.class);
    }

    @ParameterizedTest
    @CsvSource({"256,0", "-1,0", "0,-1", "0,65536"})
    void aLinkWithAnInvalidPriorityOrPortIsRefused(int priority, int port) {
        assertThatThrownBy(() -> new LinkParameter("a", priority, port)).isInstanceOf(ClusterException.class);
    }
}
