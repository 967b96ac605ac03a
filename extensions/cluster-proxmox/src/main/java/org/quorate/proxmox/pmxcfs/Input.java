package org.quorate.proxmox.pmxcfs;

import java.util.List;
import org.quorate.GroupMember;

/** An event that a {@link Follower} handles. */
public sealed interface Input {
    /**
     * The state of the node.
     *
     * @param hasLowerNode whether a node with a lower id is in the ring
     */
    record Ring(boolean isQuorate, boolean hasLowerNode) implements Input {}

    /** Answers {@link Effect.Join}, before any event of the group. */
    record Joining(GroupMember self) implements Input {}

    /** The group has changed. */
    record Members(List<GroupMember> members, boolean hasJoined) implements Input {}

    /** A message of the group. The engine keeps its bytes. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Delivered(GroupMember sender, byte[] bytes) implements Input {}

    /** Whether the node's callbacks are held up, so that this member could not answer. */
    record Stalled(boolean isStalled) implements Input {}

    /** Whether the host wants to be in the group; {@code why} it does not. A follower begins without that wish. */
    record Wanted(boolean isWanted, String why) implements Input {}

    /** The host has a fault, or could not perform an effect. */
    record Failed(String why) implements Input {}

    /** The application asks for a change at this time, in seconds since 1970. Answered by {@link Effect.Answer}. */
    record Submit(long ticket, Operation operation, long seconds) implements Input {}

    /** The node had no room for the {@link Effect.Send} with this ticket. */
    record NotSent(long ticket) implements Input {}
}
