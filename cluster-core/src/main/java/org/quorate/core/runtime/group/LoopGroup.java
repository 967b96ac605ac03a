package org.quorate.core.runtime.group;

import org.quorate.GroupChange;
import org.quorate.GroupMember;
import org.quorate.SendResult;

/** A member of an internal group whose events arrive on the event loop, whatever the callbacks do. Thread-safe. */
public interface LoopGroup {
    /** Sends a message, and takes over the array. Never blocks. */
    SendResult send(byte[] payload);

    /** Receives the events, beginning with the member's own join. It must not block; an exception stops the node. */
    interface Listener {
        void changed(GroupChange change);

        void message(GroupMember sender, byte[] payload);
    }
}
