package org.quorate.core.runtime.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.Group;
import org.quorate.GroupChange;
import org.quorate.GroupListener;
import org.quorate.GroupMember;
import org.quorate.GroupMessage;
import org.quorate.SendResult;
import org.quorate.core.protocol.wire.GroupName;
import org.quorate.core.runtime.callback.Callbacks;

/** One member of this node in one group. Thread-safe. */
final class GroupHandle implements Group {
    /** Receives the events of a group on the event loop. */
    interface LoopListener {
        void changed(GroupChange change);

        void message(GroupMember sender, byte[] payload);

        /** The member has left. This is the last event. */
        void left();
    }

    private final String name;
    private final int number;
    private final GroupMember self;
    private final GroupChannel channel;
    private final LoopListener loopListener;
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private boolean joined; // confined to the event loop
    private volatile List<GroupMember> members = List.of();

    /** Creates a member that has not joined and receives its events on the event loop. */
    GroupHandle(String name, int number, GroupMember self, GroupChannel channel, LoopListener loopListener) {
        this.name = checked(name);
        this.number = number;
        this.self = self;
        this.channel = channel;
        this.loopListener = loopListener;
    }

    /** Creates a member that has not joined and receives its events as callbacks. */
    GroupHandle(String name, int number, GroupMember self, GroupChannel channel, GroupListener listener) {
        this.name = checked(name);
        this.number = number;
        this.self = self;
        this.channel = channel;
        this.loopListener = new Callbacks(listener);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Delivery(GroupHandle member, GroupListener listener, GroupMember sender, byte[] payload)
            implements Runnable {
        @Override
        public void run() {
            if (!member.isClosed()) listener.onMessage(new GroupMessage(sender, payload));
        }
    }

    /** Forwards events as callbacks, until the application closes the member. */
    private final class Callbacks implements LoopListener {
        private final GroupListener listener;

        Callbacks(GroupListener listener) {
            this.listener = listener;
        }

        @Override
        public void changed(GroupChange change) {
            channel.post(0, () -> {
                if (closed.get()) return;
                members = change.members();
                listener.onMembersChange(change);
            });
        }

        @Override
        public void message(GroupMember sender, byte[] payload) {
            if (!closed.get()) channel.post(payload.length, new Delivery(GroupHandle.this, listener, sender, payload));
        }

        @Override
        public void left() {}
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public GroupMember self() {
        return self;
    }

    int number() {
        return number;
    }

    @Override
    public CompletableFuture<Void> send(byte[] payload) {
        if (payload.length > MAX_MESSAGE_BYTES)
            throw new IllegalArgumentException("the message has " + payload.length + " bytes; at most "
                    + MAX_MESSAGE_BYTES + " can be sent at once; split it into several messages");
        CompletableFuture<Void> delivered = channel.newFuture();
        SendResult result = submit(payload.clone(), delivered);
        return result == SendResult.ACCEPTED ? delivered : channel.failed(failure(result));
    }

    @Override
    public SendResult trySend(byte[] payload) {
        return payload.length > MAX_MESSAGE_BYTES ? SendResult.TOO_LARGE : submit(payload.clone(), null);
    }

    /** Sends {@code payload} without copying it. {@code delivered} completes on delivery if it is accepted. */
    SendResult submit(byte[] payload, @Nullable CompletableFuture<Void> delivered) {
        if (closed.get() && channel.stopped() == null) return SendResult.CLOSED;
        return channel.send(name, number, payload, delivered);
    }

    /** Returns why a message was not accepted. */
    ClusterException failure(SendResult result) {
        ClusterException stopped = channel.stopped();
        if (result == SendResult.CLOSED && stopped != null) return stopped;
        return result == SendResult.CLOSED
                ? notAMember()
                : new ClusterException(
                        ClusterException.Code.QUEUE_FULL,
                        "this node's queue of sent messages is full; send again when whenWritable() has completed");
    }

    private ClusterException notAMember() {
        return new ClusterException(
                ClusterException.Code.NOT_A_MEMBER, "this node has left the group " + GroupName.printable(name));
    }

    @Override
    public CompletableFuture<Void> whenWritable() {
        return closed.get() ? channel.failed(notAMember()) : channel.whenRoom();
    }

    @Override
    public List<GroupMember> members() {
        return members;
    }

    @Override
    public CompletableFuture<Void> leave() {
        if (closed.compareAndSet(false, true)) {
            // behind a listener that hangs, these would hold up the ring, and with it the leave
            channel.discard(each -> each instanceof Delivery message && message.member.isClosed());
            channel.leave(name, number, left);
        }
        return channel.future(left);
    }

    @Override
    public void close() {
        leave();
    }

    boolean isClosed() {
        return closed.get();
    }

    LoopListener loopListener() {
        return loopListener;
    }

    /** Completed by the node when all members have been notified that this one has left. */
    CompletableFuture<Void> left() {
        return left;
    }

    /** Whether this member has joined, so that it receives messages. On the event loop. */
    boolean isJoined() {
        return joined;
    }

    /** Returns whether this member receives {@code change}: its own join is the first. On the event loop. */
    boolean receives(GroupChange change) {
        if (!joined) joined = change.joined().contains(self);
        return joined;
    }

    /** Returns member and group, such as {@code member 1:4711 of group chat}. */
    @Override
    public String toString() {
        return "member " + self + " of group " + GroupName.printable(name);
    }

    private static String checked(String name) {
        int bytes = GroupName.utf8(name).length;
        if (bytes < 1 || bytes > GroupName.MAX_BYTES)
            throw new IllegalArgumentException("the group name has " + bytes + " bytes of UTF-8; use 1.."
                    + GroupName.MAX_BYTES + ", including a terminating NUL");
        return name;
    }
}
