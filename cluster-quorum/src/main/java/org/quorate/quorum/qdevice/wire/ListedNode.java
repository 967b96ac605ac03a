package org.quorate.quorum.qdevice.wire;

import org.jspecify.annotations.Nullable;

/**
 * One entry of a node list.
 *
 * @param id never 0
 * @param dataCenterId 0 for none
 * @param state only in a quorum list
 */
public record ListedNode(int id, int dataCenterId, @Nullable State state) {
    /** Codes start at 1. */
    public enum State {
        MEMBER,
        DEAD,
        LEAVING
    }

    public static ListedNode of(int id) {
        return new ListedNode(id, 0, null);
    }

    public static ListedNode of(int id, State state) {
        return new ListedNode(id, 0, state);
    }
}
