package org.quorate.proxmox.pmxcfs;

/** What a {@link Follower} asks its host to do, in order. */
public sealed interface Effect {
    /** Joins the group as a new member. */
    record Join() implements Effect {}

    /** Leaves the group at once. No more events of this member may follow. */
    record Leave(String why, boolean isFault) implements Effect {}

    /** Sends a message. The ticket is 0 unless this is the first try of a {@link Input.Submit}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Send(byte[] bytes, long ticket) implements Effect {}

    /**
     * The tree has changed, perhaps without quorum.
     *
     * @param isTransfer whether by a synchronisation
     * @param bytes about how much heap the change has taken
     */
    record Changed(FileTree tree, boolean isTransfer, long bytes) implements Effect {}

    /** The result of a {@link Input.Submit}, and the tree right after it. */
    record Answer(long ticket, Result result, FileTree tree) implements Effect {}

    /** The daemons go on with an older tree than this member had. */
    record WentBack(long from, long to) implements Effect {}
}
