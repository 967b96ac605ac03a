package org.quorate.core.formation.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.sim.SimulationFailure;

/**
 * Formation keeps its promises under faults of all kinds. {@code -Dsim.seeds=N} sets the number of seeds, {@code
 * -Dsim.first=S} the first of them. A single seed prints its history if it fails.
 */
class FormationSimulationTest {
    @Test
    void keepsItsPromises() {
        simulate(Integer.getInteger("sim.seeds", 200));
    }

    @Test
    @Tag("long")
    void keepsItsPromisesInManyHistories() {
        simulate(Integer.getInteger("sim.seeds", 100_000));
    }

    private static void simulate(int seeds) {
        long first = Long.getLong("sim.first", 1);
        System.out.println("simulating seeds " + first + " to " + (first + seeds - 1));
        List<Long> failed = new ArrayList<>();
        int converged = 0;
        int formed = 0;
        int abandoned = 0;
        int stops = 0;
        int split = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                FormationSimulation run = new FormationSimulation(seed, PlantedFault.NONE).run();
                if (run.hasConverged) converged++;
                if (run.isSplitForGood()) split++;
                formed += run.world.promises.formed.size();
                abandoned += run.world.promises.abandoned.size();
                stops += run.world.stops.size();
            } catch (SimulationFailure failure) {
                if (seeds == 1) throw failure;
                System.out.println("seed " + seed + ": " + failure.why());
                failed.add(seed);
            }
        }
        System.out.println(formed + " clusters formed, " + abandoned + " given up, " + stops
                + " nodes removed or lost while they ran; " + converged + " histories ended in one cluster, " + split
                + " in several, beyond the limits of the promises");
        assertThat(failed).isEmpty();
    }

    @Test
    void aSeedRepeatsItsHistory() {
        for (long seed = 1; seed <= 10; seed++)
            assertThat(hash(seed)).as("seed %d", seed).isEqualTo(hash(seed));
    }

    private static long hash(long seed) {
        return new FormationSimulation(seed, PlantedFault.NONE)
                .run()
                .world
                .simulation
                .trace()
                .hash();
    }
}
