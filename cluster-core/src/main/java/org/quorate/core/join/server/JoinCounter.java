package org.quorate.core.join.server;

/** The counters of a {@link JoinPort}. */
public enum JoinCounter {
    /** Accepted connections. */
    ACCEPTED("join.accepted"),
    /** Connections closed at once, because too many were open in total or from one source. */
    REFUSED_BUSY("join.refused.busy"),
    /** Failed handshakes, including invalid data. */
    DROPPED_TLS("join.drop.tls"),
    /** Sessions closed by a timeout. */
    DROPPED_LATE("join.drop.late"),
    /** Sessions with an invalid, oversized or unexpected message. */
    DROPPED_MALFORMED("join.drop.malformed"),
    /** Sessions that the peer closed early. */
    DROPPED_ENDED("join.drop.ended"),
    /** Peers whose version is too old. */
    REFUSED_VERSION("join.refused.version"),
    /** Joins for another cluster. */
    REFUSED_CLUSTER("join.refused.cluster"),
    /** Logins attempted before the delay had passed. */
    REFUSED_TOO_EARLY("join.refused.too-early"),
    /** Passwords and tokens that were refused. */
    REFUSED_CREDENTIAL("join.refused.credential"),
    /** Certificates that belong to no member. */
    REFUSED_CERTIFICATE("join.refused.certificate"),
    /** Joins refused because of the checks. */
    REFUSED_CHECKS("join.refused.checks"),
    /** Joins that failed on this member, in the cluster, or on the joining node after its admission. */
    FAILED("join.failed"),
    /** Nodes added to the cluster. */
    ADMITTED("join.admitted"),
    /** Nodes that reported a complete join. */
    CONFIRMED("join.confirmed"),
    /** Members that received configuration and key. */
    RENEWED("join.renewed"),
    /** Inquiries of replicas that were answered. */
    INQUIRED("join.inquired");

    private final String key;

    JoinCounter(String key) {
        this.key = key;
    }

    /** Returns the name among a node's counters. */
    public String key() {
        return key;
    }
}
