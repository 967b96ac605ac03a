package org.quorate;

import java.util.List;
import java.util.Optional;

/**
 * One membership of the cluster. Views and messages share one order: a view is delivered between the messages that it
 * separates. Members that install the next view together have delivered the same messages in this one. Immutable.
 *
 * <p>Only Quorate implements this interface.
 */
public interface View {
    /** Returns the ring id, which is the same on all members. */
    RingId id();

    /** Returns the members, including this node, in ascending order. */
    List<Member> members();

    /**
     * Returns a member by its id, such as the sender of a message: {@code view.member(message.sender().node())}. Empty
     * if the node is not in this view.
     */
    default Optional<Member> member(NodeId id) {
        return members().stream().filter(each -> each.id().equals(id)).findFirst();
    }

    /** Returns the members that were not in the previous view, or that returned without their state. */
    List<Member> joined();

    /** Returns the members of the previous view that are not in this one. */
    List<Member> left();

    /** Returns the first quorum decision of this membership. {@link ClusterManager#quorum} returns the newest one. */
    Quorum quorum();
}
