package org.quorate.sim;

import org.jspecify.annotations.Nullable;

/** A broken invariant or a lack of progress in a simulation. The message contains the seed, the time and the trace. */
public final class SimulationFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final long seed;
    private final String why;

    SimulationFailure(long seed, String why, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.seed = seed;
        this.why = why;
    }

    /** Returns the seed that reproduces it. */
    public long seed() {
        return seed;
    }

    /** Returns the reason without the trace. */
    public String why() {
        return why;
    }
}
