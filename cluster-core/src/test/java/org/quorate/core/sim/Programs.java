package org.quorate.core.sim;

import org.quorate.core.runtime.group.ReplicaGroup;

/**
 * Programs that run on the event loops of simulated nodes beside the load, and use the group of the replicated store.
 */
public interface Programs {
    /** There are none. */
    Programs NONE = new Programs() {
        @Override
        public void started(int node, ReplicaGroup group) {}

        @Override
        public void ended(int node) {}
    };

    /** The process of a node has begun. The group is closed. */
    void started(int node, ReplicaGroup group);

    /** The process has ended; its group is not called any more. */
    void ended(int node);

    /** The load on this node sends a message, or joins or leaves a group. No other event is equal to {@code event}. */
    default void sends(int node, Object event) {}

    /** The load on this node learns of such an event. */
    default void receives(int node, Object event) {}

    /** All faults have ended, the cluster is one ring again, and the load has ended. */
    default void end() {}

    /** Everything that was begun is done. Asked after {@link #end}. */
    default boolean isDone() {
        return true;
    }

    /** What is not done yet, for the message of a failure. */
    default String standing() {
        return "";
    }

    /** Checks what can only be checked at the end. */
    default void finish() {}
}
