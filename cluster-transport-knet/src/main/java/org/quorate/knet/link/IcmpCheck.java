package org.quorate.knet.link;

/**
 * Decides when to check a silent link with an extra ping, and whether to trust the error that the network reports.
 *
 * <p>Rule: if packets were sent in the last tick but none arrived, an extra ping is sent from a socket that is
 * connected to the peer, because the kernel reports network errors only to such sockets. An error takes the link down
 * if nothing has arrived since that ping. So a forged error cannot harm a link that works.
 *
 * <p>A firewall may reject that ping, whose source port is not the link's, with the same errors. So they count only
 * after a <em>trial</em>, such a ping while the link is well, was answered. Trials are repeated, because rules change.
 * One has failed when the answer to a later ping arrives first; a peer that ends meanwhile does not make it fail.
 *
 * <p>Source: libknet 1.25, which takes a link down at the tick after an error. Differs: libknet trusts all errors.
 */
final class IcmpCheck {
    private static final long TRIAL_INTERVAL_NANOS = 5_000_000_000L;
    private static final long FIRST_RETRY_NANOS = 1_000_000_000L;
    private static final long LAST_RETRY_NANOS = 30_000_000_000L;
    private static final long NONE = Long.MAX_VALUE;

    private long trialDueAt = Long.MIN_VALUE;
    private long retryNanos = FIRST_RETRY_NANOS;
    /** The time in the trial that waits for its answer. */
    private long trialSentAt = NONE;

    private boolean passesFirewalls;
    private long sentBefore;
    private long receivedBefore;
    private long receivedAtPing;
    private boolean pinged;

    /** Returns whether to send an extra ping now. Must be called at every tick, with the packet counts of the link. */
    boolean tick(boolean up, long sent, long received) {
        boolean silent = sent > sentBefore && received == receivedBefore;
        sentBefore = sent;
        receivedBefore = received;
        if (!up || received != receivedAtPing) pinged = false;
        if (!up || !silent) return false;
        pinged(received);
        return true;
    }

    /** Returns whether to send a trial with this time now. */
    boolean takeTrial(long sentAtNanos) {
        if (sentAtNanos < trialDueAt) return false;
        trialSentAt = sentAtNanos;
        trialDueAt = sentAtNanos + retryNanos;
        retryNanos = Math.min(2 * retryNanos, LAST_RETRY_NANOS);
        return true;
    }

    /** Handles a pong. Returns whether it answers the trial. */
    boolean answersTrial(long sentAtNanos) {
        if (trialSentAt == NONE || sentAtNanos != trialSentAt) return false;
        passesFirewalls = true;
        trialSentAt = NONE;
        trialDueAt = sentAtNanos + TRIAL_INTERVAL_NANOS;
        retryNanos = FIRST_RETRY_NANOS;
        return true;
    }

    /** Records that another ping was answered. */
    void answered(long sentAtNanos) {
        if (sentAtNanos > trialSentAt) passesFirewalls = false;
    }

    /** Forgets all trials, because the link went down. */
    void forgetTrials() {
        passesFirewalls = false;
        trialSentAt = NONE;
        trialDueAt = Long.MIN_VALUE;
        retryNanos = FIRST_RETRY_NANOS;
    }

    /** Records that an extra ping is sent. */
    void pinged(long received) {
        if (!isSilentSincePing(received)) receivedAtPing = received;
        pinged = true;
    }

    /** Returns whether an error reported for the ping is trusted. */
    boolean trustsErrors(long received) {
        return passesFirewalls && isSilentSincePing(received);
    }

    private boolean isSilentSincePing(long received) {
        return pinged && received == receivedAtPing;
    }
}
