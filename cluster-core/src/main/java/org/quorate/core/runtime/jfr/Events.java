package org.quorate.core.runtime.jfr;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.Percentage;
import jdk.jfr.Period;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/** The events, named {@code org.quorate.*}. Fields are never renamed; new ones may be added. */
final class Events {
    private Events() {}

    /** Fields of all events. */
    @Category("Quorate")
    @StackTrace(false)
    abstract static class NodeEvent extends Event {
        @Label("Node")
        @Description("Id of the node that reports")
        int node;
    }

    /** Fields of all events about a link. */
    @Category({"Quorate", "Link"})
    abstract static class LinkEvent extends NodeEvent {
        @Label("Peer")
        @Description("Id of the node at the other end")
        int peer;

        @Label("Link")
        @Description("Link number")
        int link;

        @Label("Local Address")
        String localAddress = "";

        @Label("Peer Address")
        String peerAddress = "";
    }

    /** A link went up or down. */
    @Name("org.quorate.LinkChange")
    @Label("Link Change")
    @Description("A link to a peer went up or down")
    static final class LinkChange extends LinkEvent {
        @Label("Up")
        @Description("Whether the link answers heartbeats")
        boolean up;

        @Label("Active")
        @Description("Whether it carries data now")
        boolean active;

        @Label("Why")
        String why = "";

        @Label("Mean Latency")
        @Description("Mean round trip of pings; 0 if unknown")
        @Timespan(Timespan.NANOSECONDS)
        long latency;
    }

    /** Trouble with a link began, changed its kind or ended. */
    @Name("org.quorate.LinkDiagnosis")
    @Label("Link Diagnosis")
    @Description("Trouble with a link began, changed its kind or ended")
    static final class LinkDiagnosis extends LinkEvent {
        @Label("Kind")
        @Description("SOUND or CONNECTING when the trouble has ended")
        String kind = "";

        @Label("Trouble")
        @Description("Whether the link needs attention")
        boolean trouble;

        @Label("Sentence")
        @Description("The evidence, and where the cause may be")
        String sentence = "";

        @Label("Recent Loss")
        @Description("Share of recent pings without an answer")
        @Percentage
        float recentLoss;
    }

    /** The MTU of a link changed. */
    @Name("org.quorate.LinkMtu")
    @Label("Link MTU")
    @Description("The MTU of a link changed")
    static final class LinkMtu extends LinkEvent {
        @Label("MTU")
        @Description("User bytes in one frame; 0 if the link carries none")
        @DataAmount
        int mtu;

        @Label("Source")
        @Description("DISCOVERED, ASSUMED, MANUAL or NONE")
        String source = "";

        @Label("Why")
        String why = "";
    }

    /** A peer became reachable or unreachable. */
    @Name("org.quorate.PeerChange")
    @Label("Peer Change")
    @Category({"Quorate", "Link"})
    @Description("A peer became reachable or unreachable")
    static final class PeerChange extends NodeEvent {
        @Label("Peer")
        @Description("Its node id")
        int peer;

        @Label("Reachable")
        @Description("Whether messages can be sent to it")
        boolean reachable;

        @Label("Why")
        String why = "";
    }

    /** A step in a change of key or cipher. */
    @Name("org.quorate.KeyChange")
    @Label("Key Change")
    @Category({"Quorate", "Security"})
    @Description("A step in a change of key or cipher")
    static final class KeyChange extends NodeEvent {
        @Label("What")
        String what = "";
    }

    /** A new membership. */
    @Name("org.quorate.View")
    @Label("View")
    @Category({"Quorate", "Membership"})
    @Description("A new membership")
    static final class View extends NodeEvent {
        @Label("Ring Id")
        String ringId = "";

        @Label("Members")
        @Description("Node ids in ring order")
        String members = "";

        @Label("Joined")
        String joined = "";

        @Label("Left")
        String left = "";

        @Label("Quorate")
        boolean quorate;
    }

    /** A quorum decision. */
    @Name("org.quorate.Quorum")
    @Label("Quorum")
    @Category({"Quorate", "Membership"})
    @Description("A quorum decision: with a new membership, or changed within one")
    static final class Quorum extends NodeEvent {
        @Label("Quorate")
        boolean quorate;

        @Label("Total Votes")
        int totalVotes;

        @Label("Quorum")
        @Description("Votes required")
        int quorum;

        @Label("Expected Votes")
        int expectedVotes;

        @Label("Reason")
        String reason = "";
    }

    /** This process was suspended. */
    @Name("org.quorate.Pause")
    @Label("Pause")
    @Description("This process did not run for half a token timeout or longer")
    static final class Pause extends NodeEvent {
        @Label("At Least")
        @Description("How long it stood still, or up to a fifth of the token timeout longer")
        @Timespan(Timespan.NANOSECONDS)
        long atLeast;
    }

    /** A node is left out, or no longer. */
    @Name("org.quorate.Exclusion")
    @Label("Exclusion")
    @Description("A node is left out of the majority's ring, its reason has changed, or it is no longer left out")
    static final class Exclusion extends NodeEvent {
        @Label("Peer")
        @Description("Id of the node that is left out; may be the one that reports")
        int peer;

        @Label("Excluded")
        @Description("False when the exclusion ends")
        boolean excluded;

        @Label("Cause")
        String cause = "";

        @Label("Sentence")
        String sentence = "";
    }

    /** The token was lost. */
    @Name("org.quorate.TokenLoss")
    @Label("Token Loss")
    @Description("No token came for a token timeout")
    static final class TokenLoss extends NodeEvent {
        @Label("Ring")
        @Description("The ring that lost its token, or that was being formed")
        String ringId = "";

        @Label("Phase")
        @Description("Phase of the protocol: OPERATIONAL, GATHER, COMMIT or RECOVERY")
        String phase = "";
    }

    /** A message of the protocol. */
    @Name("org.quorate.Note")
    @Label("Note")
    @Category({"Quorate", "Membership"})
    @Description("A message of the protocol, such as a search for a new ring or a node that did not respond")
    static final class Note extends NodeEvent {
        @Label("Warning")
        boolean warning;

        @Label("Sentence")
        String sentence = "";
    }

    /** The store became writable or read-only. */
    @Name("org.quorate.StoreChange")
    @Label("Store Change")
    @Category({"Quorate", "Store"})
    @Description("The replicated store became writable or read-only on this node")
    static final class StoreChange extends NodeEvent {
        @Label("Writable")
        boolean writable;

        @Label("Version")
        @Description("The newest version on this node")
        long version;

        @Label("Why")
        String why = "";
    }

    /** A slow write of the store. */
    @Name("org.quorate.StoreWrite")
    @Label("Store Write")
    @Category({"Quorate", "Store"})
    @Description("The disk took more than 100 ms for a transaction of the replicated store")
    static final class StoreWrite extends NodeEvent {
        @Label("Time")
        @Timespan(Timespan.NANOSECONDS)
        long time;
    }

    /** Dropped packets by reason. */
    @Name("org.quorate.Drops")
    @Label("Drops")
    @Category({"Quorate", "Link"})
    @Period("10 s")
    @Description("Dropped packets, frames and messages by reason")
    static final class Drops extends NodeEvent {
        @Label("Reason")
        String reason = "";

        @Label("Total")
        @Description("Since the node started")
        long total;

        @Label("Recent")
        @Description("Since the last event of this reason, or since the node started")
        long recent;
    }

    /** A change of a lease. */
    @Name("org.quorate.LeaseChange")
    @Label("Lease Change")
    @Category({"Quorate", "Store"})
    @Description("A lease of this node was granted, has to stop or to move, or has ended")
    static final class LeaseChange extends NodeEvent {
        @Label("Lock")
        String lock = "";

        @Label("Fencing Token")
        long token;

        @Label("Change")
        String what = "";
    }
}
