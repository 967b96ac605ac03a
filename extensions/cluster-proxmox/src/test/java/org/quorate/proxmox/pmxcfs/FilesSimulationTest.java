package org.quorate.proxmox.pmxcfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.proxmox.pmxcfs.FilesSimulation.Fault;
import org.quorate.sim.SimulationFailure;

/**
 * The engine does no harm beside a model of the daemon. {@code -Dsim.seeds=N} sets the number of seeds, {@code -Dsim.first=S}
 * the first of them.
 */
class FilesSimulationTest {
    @Test
    void keepsItsPromises() {
        long first = Long.getLong("sim.first", 1);
        int seeds = Integer.getInteger("sim.seeds", 300);
        System.out.println("simulating seeds " + first + " to " + (first + seeds - 1));
        List<Long> failed = new ArrayList<>();
        long synchronisations = 0;
        long changes = 0;
        long wrong = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                FilesSimulation run = new FilesSimulation(seed, Fault.NONE).run();
                synchronisations += run.synchronisations;
                changes += run.changes;
                wrong += run.wrongOperations;
            } catch (SimulationFailure failure) {
                if (seeds == 1) throw failure;
                System.out.println("seed " + seed + ": " + failure.why());
                failed.add(seed);
            }
        }
        System.out.println(
                synchronisations + " synchronisations, " + changes + " changes, " + wrong + " wrong operations");
        assertThat(failed).isEmpty();
        if (seeds >= 20) assertThat(List.of(synchronisations, changes, wrong)).allMatch(count -> count > seeds / 2);
    }

    @ParameterizedTest
    @CsvSource({"CLAIMS_ITS_VERSION, P2", "NO_GUARD, P3", "QUEUE_BEFORE_LATE_MESSAGES, P4"})
    void findsThePlantedFault(Fault fault, String promise) {
        assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= 300; seed++) new FilesSimulation(seed, fault).run();
                })
                .isInstanceOfSatisfying(SimulationFailure.class, found -> {
                    System.out.println(fault + " is found by seed " + found.seed() + ": " + found.why());
                    assertThat(found.why()).contains(promise);
                });
    }
}
