package org.quorate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.quorate.internal.Durations;

/** How a lock is held. Immutable: start with {@link #DEFAULT}; each method with a parameter returns a copy. */
public final class LockOptions {
    /** Maximum size of {@link #data(String)} in bytes of UTF-8. */
    public static final int MAX_DATA_BYTES = 4096;

    /** {@link Takeover#AFTER_LEASE}, {@link LastResort#REPORT}, no data, and a quarter of the lease time to stop. */
    public static final LockOptions DEFAULT =
            new LockOptions(Takeover.AFTER_LEASE, LastResort.REPORT, Optional.empty(), "");

    /** When the next holder starts after the cluster has lost the holder's node. */
    public enum Takeover {
        /**
         * When the lease has expired. Two leases of a lock are never valid at the same time if the monotonic clocks
         * run within 2 % of real time. The clock of a suspended virtual machine may stand still: after it resumes,
         * only fencing tokens and {@link Lease#verify} protect until the node notices that it was away.
         */
        AFTER_LEASE,
        /**
         * As soon as the others continue without the node. The former holder may still be working, so use this only if
         * the protected resource checks fencing tokens.
         */
        AT_ONCE
    }

    /** What a node does if a holder has not closed its lease when the time to stop has run out. */
    public enum LastResort {
        /** Logs a warning and counts it. */
        REPORT,
        /** Ends the JVM at once with exit code 75, without shutdown hooks. */
        HALT,
        /**
         * Lets the watchdog reset the host, <b>also if the JVM freezes or crashes</b>. For effects that outlive the
         * JVM, such as child processes, mounts and addresses. See {@link ClusterManager.Builder#watchdog}.
         */
        WATCHDOG
    }

    private final Takeover takeover;
    private final LastResort lastResort;
    private final Optional<Duration> stopTime;
    private final String data;

    private LockOptions(Takeover takeover, LastResort lastResort, Optional<Duration> stopTime, String data) {
        if (takeover == Takeover.AT_ONCE && lastResort == LastResort.WATCHDOG)
            throw new IllegalArgumentException(
                    "with AT_ONCE, the next holder does not wait for the watchdog; use AFTER_LEASE");
        this.takeover = Objects.requireNonNull(takeover);
        this.lastResort = Objects.requireNonNull(lastResort);
        this.stopTime = stopTime;
        this.data = data;
    }

    /** Sets when the next holder starts. */
    public LockOptions takeover(Takeover when) {
        return new LockOptions(when, lastResort, stopTime, data);
    }

    /** Returns when the next holder starts. */
    public Takeover takeover() {
        return takeover;
    }

    /** Sets what happens if the holder does not stop in time. */
    public LockOptions lastResort(LastResort action) {
        return new LockOptions(takeover, action, stopTime, data);
    }

    /** Returns what happens if the holder does not stop in time. */
    public LastResort lastResort() {
        return lastResort;
    }

    /**
     * Sets how long the holder needs to stop, 1 ms to one day; see {@link Lease#onExpiring}. More than the default may
     * require a longer {@link ClusterManager.Builder#leaseTime}. {@link ClusterManager#close} waits this long for the
     * holder to close its lease.
     */
    public LockOptions stopTime(Duration time) {
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(1)) > 0)
            throw new IllegalArgumentException(
                    "the stop time is " + Durations.text(time) + " but must be 1 ms to one day");
        return new LockOptions(takeover, lastResort, Optional.of(time), data);
    }

    /** Returns how long the holder needs to stop; empty for a quarter of the lease time. */
    public Optional<Duration> stopTime() {
        return stopTime;
    }

    /** Sets a text that all nodes see in {@link LeaseHolder#data}, such as the holder's address. */
    public LockOptions data(String text) {
        int bytes = text.getBytes(UTF_8).length;
        if (bytes > MAX_DATA_BYTES)
            throw new IllegalArgumentException("the data has " + bytes + " bytes; the maximum is " + MAX_DATA_BYTES);
        return new LockOptions(takeover, lastResort, stopTime, text);
    }

    /** Returns the text that all nodes see. */
    public String data() {
        return data;
    }
}
