package org.quorate.core.protocol.service;

import java.util.List;
import java.util.Optional;
import org.quorate.ClusterException;
import org.quorate.GroupChange;
import org.quorate.GroupMember;
import org.quorate.ReloadReport;
import org.quorate.core.config.ConfigDifference;
import org.quorate.spi.QuorumState;

/** What a {@link Service} asks the {@link org.quorate.core.protocol.NodeEngine} to do. */
public sealed interface ServiceEffect {
    /**
     * Multicasts a message to the services of all members. The parts are joined; the first starts with the message
     * header.
     */
    record Multicast(byte[]... parts) implements ServiceEffect {}

    /** Reports that the quorum decision or one of its numbers changed. */
    record QuorumDecided(QuorumState state) implements ServiceEffect {}

    /** Answers the request with this ticket; {@code refusal} is empty after a success. */
    record QuorumAnswered(long ticket, Optional<String> refusal) implements ServiceEffect {}

    /** Stores a value. It must be durable before any later effect is performed. */
    record Persist(String name, byte[] value) implements ServiceEffect {}

    /** Reports members that joined or left a group with a local member. */
    record GroupChanged(String group, GroupChange change) implements ServiceEffect {}

    /**
     * Delivers a message of a group with a local member. {@code ticket} is that of the send, -1 if another node sent
     * it.
     */
    record GroupMessage(String group, GroupMember sender, byte[] payload, long ticket) implements ServiceEffect {}

    /** Counts a message that was dropped. */
    record Dropped(String counter) implements ServiceEffect {}

    /** Logs a change of state. */
    record Note(boolean warning, String text) implements ServiceEffect {}

    /** The effects of a reload of the configuration. */
    sealed interface ReloadEffect extends ServiceEffect {}

    /**
     * Reads the configuration and the key again. The node sends nothing until they are read, or that takes too long.
     *
     * @param number returned with the answer
     */
    record ReadConfiguration(long number) implements ReloadEffect {}

    /** Makes the transport also accept frames under the new key. */
    record LoadKey() implements ReloadEffect {}

    /** Moves the transport to the links of the new configuration. */
    record ChangeLinks() implements ReloadEffect {}

    /** Makes the transport send under the new key. */
    record UseKey() implements ReloadEffect {}

    /** Makes the transport discard the key that is not in use. */
    record DropKey() implements ReloadEffect {}

    /**
     * Asks for a report when every member has received the message that is being delivered, or the membership has
     * changed.
     */
    record AwaitReceivedByAll() implements ReloadEffect {}

    /** Puts another configuration in force. */
    record ApplyConfiguration(ConfigDifference difference) implements ReloadEffect {}

    /**
     * Reports that a reload has finished on this node.
     *
     * @param tickets the requests of this node that it answers
     * @param refusal why this node keeps its old configuration; empty after a success
     * @param report empty after a refusal
     */
    record ReloadEnded(List<Long> tickets, Optional<String> refusal, ReloadReport report) implements ReloadEffect {
        public ReloadEnded {
            tickets = List.copyOf(tickets);
        }
    }

    /** Makes the node leave the cluster as far as the others let it, and then stop. */
    record LeaveAndStop(ClusterException.Code reason, String why) implements ServiceEffect {}

    /** Another node has the newer configuration {@code version}; {@code why} names both. */
    record Outdated(long version, String why) implements ServiceEffect {}

    /** Stops the node at once. */
    record Stop(ClusterException.Code reason, String why) implements ServiceEffect {}
}
