package org.quorate;

/**
 * Checks whether this node can do useful work. If the cluster splits into equal partitions, the arbiter of the quorum device prefers the one whose checks pass.
 *
 * <pre>{@code
 * builder.heuristics(() -> database.isValid(2));
 * }</pre>
 *
 * <p>Applications implement this interface.
 */
@FunctionalInterface
public interface Heuristics {
    /**
     * Returns whether the check passes. Called on a thread of its own, one call at a time: after connecting to the arbiter, at each membership change, and every 30 seconds by default. The whole cluster waits for it at a membership change, so it must be quick and must not wait for the cluster. A call that exceeds its timeout is interrupted and counts as failed.
     *
     * @throws Exception is logged and counts as failed
     */
    boolean check() throws Exception;
}
