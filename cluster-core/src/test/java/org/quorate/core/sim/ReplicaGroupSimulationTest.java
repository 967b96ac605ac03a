package org.quorate.core.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.core.sim.ClusterSimulation.Options;

/**
 * What the replicated store needs of the ring, on whole nodes under faults of all kinds. {@code -Dsim.seeds=N} sets the
 * number of seeds, {@code -Dsim.first=S} the first of them.
 */
@Tag("slow")
class ReplicaGroupSimulationTest {
    private static final int SEEDS = 100;

    @Test
    void viewsMessagesAndBarriersAgreeUnderFaultsOfAllKinds() {
        long first = Long.getLong("sim.first", 1);
        int seeds = Integer.getInteger("sim.seeds", SEEDS);
        System.out.println("simulating seeds " + first + " to " + (first + seeds - 1));
        List<ReplicaGroupChecker> checkers = new ArrayList<>();
        for (long seed = first; seed < first + seeds; seed++)
            new ClusterSimulation(seed, Options.ALL)
                    .with((simulation, configs) -> {
                        ReplicaGroupChecker checker = new ReplicaGroupChecker(simulation);
                        checkers.add(checker);
                        return checker;
                    })
                    .run();
        long received =
                checkers.stream().mapToLong(ReplicaGroupChecker::received).sum();
        long barriers =
                checkers.stream().mapToLong(ReplicaGroupChecker::barriers).sum();
        System.out.println(received + " messages, " + barriers + " barriers");
        assertThat(received).isGreaterThan(100L * seeds);
        assertThat(barriers).isGreaterThan(100L * seeds);
    }
}
