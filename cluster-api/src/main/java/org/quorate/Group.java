package org.quorate;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A named group whose members all receive the same messages and membership changes in the same order. Compatible with
 * Corosync's closed process groups: C programs that use libcpg can be members, too. Thread-safe.
 *
 * <p>Only Quorate implements this interface.
 */
public interface Group extends AutoCloseable {
    /**
     * Maximum size of a message: 1 MiB less 1 KiB. Corosync accepts no more at once, and a membership change could
     * separate the parts of a longer message. Longer messages of C programs are received nevertheless.
     */
    int MAX_MESSAGE_BYTES = 1_048_576 - 1024;

    /** Returns the group's name. */
    String name();

    /** Returns this member. Every {@code Group} of a node has a unique id, which is not reused. */
    GroupMember self();

    /**
     * Returns the current members in ascending order; empty until this member has joined. The list changes together
     * with the calls of {@link GroupListener#onMembersChange}. Changes caused by nodes appear here before
     * {@link ClusterListener#onView} is called, as in Corosync: groups are synchronised first, and no message is
     * delivered in between.
     */
    List<GroupMember> members();

    /**
     * Sends {@code payload} to all members, including this one, in the agreed order. Completes when the message was
     * delivered here and the listener has returned. Fails with {@link ClusterException.Code#QUEUE_FULL},
     * {@link ClusterException.Code#NOT_A_MEMBER} or {@link ClusterException.Code#CLOSED}. Messages sent during a
     * membership change wait until it is complete. Never blocks; copies the payload.
     *
     * @throws IllegalArgumentException if the payload has more than {@link #MAX_MESSAGE_BYTES}
     */
    CompletableFuture<Void> send(byte[] payload);

    /** Sends {@code text} in UTF-8 like {@link #send(byte[])}. */
    default CompletableFuture<Void> send(String text) {
        return send(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Sends a message like {@link #send(byte[])}, but returns the outcome as a value. An {@link SendResult#ACCEPTED}
     * message also reaches this member's listener, unless the member leaves or the node stops first.
     */
    SendResult trySend(byte[] payload);

    /**
     * Completes when half of the queue is free, so that sending makes sense again after {@link SendResult#FULL}. Other
     * members of the same node may have filled the queue again by then. Fails like {@link #send(byte[])}.
     */
    CompletableFuture<Void> whenWritable();

    /**
     * Leaves the group after all earlier messages were sent. The listener receives no more events. Completes when all
     * members have been notified; fails with {@link ClusterException.Code#CLOSED} if the node stops first. Idempotent.
     */
    CompletableFuture<Void> leave();

    /** Leaves the group without waiting. Idempotent. */
    @Override
    void close();
}
