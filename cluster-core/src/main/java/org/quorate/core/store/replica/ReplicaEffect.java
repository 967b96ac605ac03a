package org.quorate.core.store.replica;

import java.util.List;
import org.quorate.NodeId;

/** What the replication engine asks its host to do. */
public sealed interface ReplicaEffect {
    /** Multicasts a message to the group. */
    record Multicast(byte[] message) implements ReplicaEffect {}

    /**
     * Multicasts a message to the group at once, before any message that this node has not queued for the token yet, and
     * even if the queue is full. The engine limits their size.
     */
    record Mark(byte[] message) implements ReplicaEffect {}

    /**
     * Sends a message of up to 64,000 bytes to other nodes of the view, beside the ring. It may be lost, repeated or
     * overtaken, and arrives as {@link ReplicaInput.Direct}.
     */
    record Send(List<NodeId> targets, byte[] message) implements ReplicaEffect {}

    /**
     * Writes a transaction, and repeats it until it succeeds. Then {@link ReplicaInput.Written} follows. There is one
     * transaction at a time; it is the last effect of a step, and until the next step the state machine has the data of
     * its checkpoint. If the disk already has this checkpoint, it also has the data.
     */
    record Write(LogChange change) implements ReplicaEffect {}

    /**
     * Answers with {@link ReplicaInput.BarrierReached} as soon as everything is delivered that any member of the ring
     * had delivered before now, and all members were in the ring after now.
     */
    record Barrier(long ticket) implements ReplicaEffect {}

    /** The state machine has everything that was committed before this {@link ReplicaInput.Read}. */
    record UpToDate(long ticket) implements ReplicaEffect {}

    /** A request or a read has failed. */
    record Failed(long ticket, Failure failure) implements ReplicaEffect {}

    /** No replica of the node votes any more; see {@link ReplicaInput.Retire}. */
    record Retired(NodeId node) implements ReplicaEffect {}

    /** Leaves the group, because the disk is too slow or too much is waiting for it. */
    record LeaveGroup() implements ReplicaEffect {}

    /** Joins the group again. */
    record JoinGroup() implements ReplicaEffect {}

    /**
     * This replica cannot go on with its data. The host leaves the group, keeps a copy of the file, and starts again
     * with an empty one and a new replica id.
     */
    record StartOver() implements ReplicaEffect {}

    /** Logs a message for the administrator. */
    record Note(boolean isWarning, String message) implements ReplicaEffect {}

    /** Why there is no result. */
    enum Failure {
        /** The timeout has expired. The request was not sent, and never takes effect. */
        READ_ONLY,
        /** The timeout has expired after the request was sent. The result, or another failure, follows later. */
        UNKNOWN,
        /** After {@link #UNKNOWN}: the request never takes effect. */
        DROPPED,
        /** The request was processed while this replica was away, and the result is not known any more. */
        RESULT_LOST
    }
}
