package org.quorate;

/**
 * Receives a group's messages and changes one at a time, in the agreed order, on the callback executor.
 *
 * <p>Applications implement this interface.
 */
@FunctionalInterface
public interface GroupListener {
    /** Receives a message. */
    void onMessage(GroupMessage message);

    /** Members joined or left. The first change is this member's own joining. */
    default void onMembersChange(GroupChange change) {}
}
