package org.quorate.core.protocol.effect;

import java.util.List;
import org.quorate.NodeId;
import org.quorate.RingId;
import org.quorate.spi.QuorumState;

/**
 * One membership of the cluster. Views and messages share one order: a view is delivered between the messages that it
 * separates. Members that install the next view together have delivered the same messages in this one.
 *
 * @param ringId identifies the membership; the same on all members
 * @param members ascending, including this node
 * @param joined members that were not in the previous view, or that returned without their state; ascending
 * @param left members of the previous view that are not in this one; ascending
 * @param quorum the decision for this membership
 */
public record RingView(
        RingId ringId, List<NodeId> members, List<NodeId> joined, List<NodeId> left, QuorumState quorum) {
    /** Copies the lists. */
    public RingView {
        members = List.copyOf(members);
        joined = List.copyOf(joined);
        left = List.copyOf(left);
    }
}
