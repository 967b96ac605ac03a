package org.quorate.quorum.qdevice.wire;

import java.util.Collection;
import java.util.Collections;

/**
 * Names the node whose partition wins a tie.
 *
 * @param nodeId 0 unless the mode is {@link Mode#NODE_ID}
 */
public record TieBreaker(Mode mode, int nodeId) {
    public static final TieBreaker LOWEST = new TieBreaker(Mode.LOWEST, 0);
    public static final TieBreaker HIGHEST = new TieBreaker(Mode.HIGHEST, 0);

    /** Codes start at 1. */
    public enum Mode {
        LOWEST,
        HIGHEST,
        NODE_ID
    }

    /** Ignores a node id that the mode does not use. */
    public TieBreaker {
        if (mode != Mode.NODE_ID) nodeId = 0;
    }

    public static TieBreaker node(int nodeId) {
        return new TieBreaker(Mode.NODE_ID, nodeId);
    }

    /** Returns the id of the preferred node; {@code ids} must not be empty. */
    public int among(Collection<Integer> ids) {
        return switch (mode) {
            case LOWEST -> Collections.min(ids, Integer::compareUnsigned);
            case HIGHEST -> Collections.max(ids, Integer::compareUnsigned);
            case NODE_ID -> nodeId;
        };
    }

    /** Returns the value of {@code quorum.device.net.tie_breaker}. */
    public String configName() {
        return switch (mode) {
            case LOWEST -> "lowest";
            case HIGHEST -> "highest";
            case NODE_ID -> Integer.toUnsignedString(nodeId);
        };
    }
}
