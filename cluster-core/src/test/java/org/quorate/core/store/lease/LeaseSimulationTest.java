package org.quorate.core.store.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.sim.SimulationFailure;

/**
 * Leases keep their promises under faults of all kinds. {@code -Dsim.seeds=N} sets the number of seeds, {@code
 * -Dsim.first=S} the first of them.
 */
class LeaseSimulationTest {
    @Test
    void keepsItsPromises() {
        long first = Long.getLong("sim.first", 1);
        int seeds = Integer.getInteger("sim.seeds", 100);
        System.out.println("simulating seeds " + first + " to " + (first + seeds - 1));
        List<Long> failed = new ArrayList<>();
        long grants = 0;
        long expired = 0;
        int direct = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                LeaseWorld world = new LeaseSimulation(seed, PlantedFault.NONE).run();
                grants += world.grants.size();
                expired += world.expired;
                if (world.stores.hadDirectCommits()) direct++;
            } catch (SimulationFailure failure) {
                if (seeds == 1) throw failure;
                System.out.println("seed " + seed + ": " + failure.why());
                failed.add(seed);
            }
        }
        System.out.println(
                grants + " grants, " + expired + " expired leases, " + direct + " seeds with direct commits");
        assertThat(failed).isEmpty();
        if (seeds >= 20) assertThat(direct).as("seeds with direct commits").isGreaterThan(seeds / 2);
    }

    @Test
    void aSeedRepeatsItsHistory() {
        LeaseWorld one = new LeaseSimulation(7, PlantedFault.NONE).run();
        LeaseWorld other = new LeaseSimulation(7, PlantedFault.NONE).run();

        assertThat(one.grants).isNotEmpty().isEqualTo(other.grants);
        assertThat(one.simulation.trace().hash())
                .isEqualTo(other.simulation.trace().hash());
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource(
            mode = EnumSource.Mode.MATCH_NONE,
            names = {"NONE", "HANDOVER_.*"})
    void findsThePlantedFault(PlantedFault fault) {
        assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= 3000; seed++) new LeaseSimulation(seed, fault).run();
                })
                .isInstanceOfSatisfying(
                        SimulationFailure.class,
                        found -> System.out.println(fault + " is found by seed " + found.seed() + ": " + found.why()));
    }
}
