package org.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.Exclusion.Cause;

/** An exclusion is a value, so a change of the list can be found by comparing. */
class ExclusionTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);

    @Test
    void equalsComparesEveryPart() {
        Exclusion links = Exclusion.of(ONE, Cause.LINKS, List.of(TWO), "a");
        Exclusion same = Exclusion.of(ONE, Cause.LINKS, List.of(TWO), "a");

        assertThat(links)
                .isEqualTo(same)
                .hasSameHashCodeAs(same)
                .isNotEqualTo(Exclusion.of(TWO, Cause.LINKS, List.of(TWO), "a"))
                .isNotEqualTo(Exclusion.of(ONE, Cause.DISK, List.of(TWO), "a"))
                .isNotEqualTo(Exclusion.of(ONE, Cause.LINKS, List.of(), "a"))
                .isNotEqualTo(Exclusion.of(ONE, Cause.LINKS, List.of(TWO), "b"));
    }

    @Test
    void keepsACopyOfThePeers() {
        List<NodeId> peers = new ArrayList<>(List.of(TWO));
        Exclusion links = Exclusion.of(ONE, Cause.LINKS, peers, "a");

        peers.clear();

        assertThat(links.peers()).containsExactly(TWO);
    }
}
