package org.quorate.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.quorate.sim.SimulationFailure;

/** Runs a simulation with many seeds. {@code -Dsim.seeds=N} sets their number, {@code -Dsim.first=S} the first of them. */
public final class Seeds {
    private Seeds() {}

    /**
     * Runs all seeds, also after a failure, and returns their number.
     *
     * @throws AssertionError with the seeds that have failed, and the first failure as its cause
     */
    public static int run(int byDefault, LongConsumer simulation) {
        int seeds = Integer.getInteger("sim.seeds", byDefault);
        run(Long.getLong("sim.first", 1), seeds, simulation);
        return seeds;
    }

    /** Runs these seeds in the same way, whatever the properties say. */
    public static void run(long first, int seeds, LongConsumer simulation) {
        System.out.println("simulating seeds " + first + " to " + (first + seeds - 1));
        List<Long> failed = new ArrayList<>();
        SimulationFailure cause = null;
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                simulation.accept(seed);
            } catch (SimulationFailure failure) {
                System.out.println("seed " + seed + ": " + failure.why());
                failed.add(seed);
                if (cause == null) cause = failure;
            }
        }
        if (cause != null)
            throw new AssertionError(
                    "these seeds have failed: " + failed + "; repeat one with -Dsim.first=S -Dsim.seeds=1", cause);
    }
}
