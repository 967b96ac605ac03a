package org.quorate.proxmox.pmxcfs;

/** What became of an {@link Operation}. */
public enum Result {
    DONE,

    // The errors that all members compute; the daemons return them as ENOENT, ENOTDIR and so on.
    NO_ENTRY,
    NOT_A_DIRECTORY,
    EXISTS,
    NOT_EMPTY,
    TOO_LARGE,
    DENIED,

    /** It was not sent: this member cannot write now. */
    READ_ONLY,

    /** It was not sent: too much is under way. */
    QUEUE_FULL,

    /** It was sent, but this member has not seen what it did. */
    UNKNOWN
}
