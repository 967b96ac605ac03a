package org.quorate;

/** Why a {@link Lease} has ended. */
public enum LeaseEnd {
    /** The holder has closed it. */
    RELEASED,
    /** It was not renewed in time: the node was cut off, paused, or without quorum. */
    EXPIRED,
    /** The other nodes have continued without this one, or may have. */
    TAKEN_OVER,
    /** The node was closed, or has stopped. */
    NODE_CLOSED
}
