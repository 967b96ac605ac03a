package org.quorate.core.join.client;

/** Receives the progress of a join, on the thread that joins. */
@FunctionalInterface
public interface JoinListener {
    /** Ignores everything. */
    JoinListener NONE = (step, message) -> {};

    /**
     * Called when a step begins.
     *
     * @param step for programs
     * @param message for users; without secrets
     */
    void onStep(JoinStep step, String message);
}
