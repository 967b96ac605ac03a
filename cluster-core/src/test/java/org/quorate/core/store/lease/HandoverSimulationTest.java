package org.quorate.core.store.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.sim.SimulationFailure;

/**
 * Services move with their state under faults of all kinds. {@code -Dsim.seeds=N} sets the number of seeds, {@code
 * -Dsim.first=S} the first of them.
 */
class HandoverSimulationTest {
    @Test
    void keepsItsPromises() {
        long first = Long.getLong("sim.first", 1);
        int seeds = Integer.getInteger("sim.seeds", 40);
        System.out.println("simulating seeds " + first + " to " + (first + seeds - 1));
        List<Long> failed = new ArrayList<>();
        long kept = 0;
        long lost = 0;
        long stayed = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                MovingCounters counters = new HandoverSimulation(seed, PlantedFault.NONE).run();
                kept += counters.startsWithState;
                lost += counters.startsWithoutState;
                stayed += counters.failedAttempts;
            } catch (SimulationFailure failure) {
                if (seeds == 1) throw failure;
                System.out.println("seed " + seed + ": " + failure.why());
                failed.add(seed);
            }
        }
        System.out.println(kept + " starts with the state, " + lost + " without, " + stayed + " failed attempts");
        assertThat(failed).isEmpty();
        if (seeds >= 20) assertThat(kept).as("starts with the state").isGreaterThan(seeds);
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "HANDOVER_.*")
    void findsThePlantedFault(PlantedFault fault) {
        for (long seed = 1; seed <= 3000; seed++) {
            try {
                new HandoverSimulation(seed, fault).run();
            } catch (SimulationFailure found) {
                if (found.why().contains("H5")) continue; // a leak does not show that the checks of the state work
                System.out.println(fault + " is found by seed " + seed + ": " + found.why());
                assertThat(found.why()).containsPattern("H[124]: ");
                return;
            }
        }
        fail("no seed has found " + fault);
    }
}
