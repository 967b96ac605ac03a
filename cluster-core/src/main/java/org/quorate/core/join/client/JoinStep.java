package org.quorate.core.join.client;

/** The steps of a join. */
public enum JoinStep {
    /** Checking this host. */
    CHECKING_HOST(0.05),
    /** Connecting to the member. */
    CONNECTING(0.1),
    /** Authenticating both sides. */
    AUTHENTICATING(0.2),
    /** The member checks the request. */
    CHECKING_CLUSTER(0.35),
    /** Testing the links. */
    PROBING(0.5),
    /** Moving the files of a former cluster to a backup. */
    BACKING_UP(0.6),
    /** The cluster adds the node. */
    COMMITTING(0.7),
    /** Writing all files. */
    WRITING(0.8),
    /** Undoing a failed join. */
    UNDOING(0.95),
    /** The node is a member. */
    JOINED(1.0);

    private final double fraction;

    JoinStep(double fraction) {
        this.fraction = fraction;
    }

    /** Returns the completed part of a successful join when this step begins, 0 to 1. */
    public double fraction() {
        return fraction;
    }
}
