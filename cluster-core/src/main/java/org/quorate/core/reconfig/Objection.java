package org.quorate.core.reconfig;

/**
 * Why a change is refused, or what went wrong afterwards.
 *
 * @param node the node that objects; 0 for none in particular
 * @param kind for programs
 * @param message for people: the evidence and what to do
 */
public record Objection(int node, Kind kind, String message) {
    /** Maximum length of a message in characters. */
    static final int MAX_CHARS = 2000;

    /** Cuts a message that is too long. */
    public Objection {
        if (message.length() > MAX_CHARS) message = message.substring(0, MAX_CHARS);
    }

    /** The reasons. */
    public enum Kind {
        /** The edit itself is impossible. */
        EDIT_REFUSED,
        /** Another change is in progress. */
        BUSY,
        /** The cluster has no quorum. */
        NOT_QUORATE,
        /** The store is read-only. */
        NOT_READY,
        /** A member of the ring does not take part in changes, and is not named as prepared. */
        NOT_TAKING_PART,
        /** The configuration has changed since the request, or a member has another one. */
        BASE_DIFFERS,
        /** The configuration does not have the version that the caller requires. */
        VERSION_DIFFERS,
        /** A member cannot use the new configuration. */
        INVALID_HERE,
        /** A new address is not a local address of its node. */
        ADDRESS_NOT_LOCAL,
        /** A new address and port cannot be bound. */
        ADDRESS_UNUSABLE,
        /** The probes of a new link have failed. */
        LINK_UNREACHABLE,
        /** A node has no certificate, so the new key cannot be given to it safely. */
        NO_CERTIFICATE,
        /** A member cannot decrypt the new key. */
        KEY_UNREADABLE,
        /** The disk of a member is full or fails. */
        STORAGE,
        /** A member has left while the change was checked. */
        MEMBERSHIP_CHANGED,
        /** A member did not respond in time. */
        TIME_LIMIT,
        /** The connection broke while the change was committed, so it may have been made. */
        UNDECIDED,
        /** The node to be removed is online. */
        NODE_ONLINE,
        /** The change needs all nodes, but one is offline. */
        NODE_OFFLINE,
        /** A member cannot connect to the new quorum device. */
        DEVICE_UNREACHABLE,
        /** A new link does not come up, so the change was taken back. */
        LINK_DOWN,
        /** The new timeouts do not fit the lease time, the round trips or the pauses of a member. */
        TIMES_UNFIT,
        /** This node is stopping. */
        CLOSED
    }
}
