package org.quorate.spring;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.Lease;

/** Describes the run of the {@link RunOnce} method that this thread is in. */
public final class RunOnceContext {
    /** {@code isCall} unless a schedule has made it due. */
    record Run(Lease lease, Instant scheduledTime, boolean isCall) {}

    private static final ThreadLocal<@Nullable Run> CURRENT = new ThreadLocal<>();

    private RunOnceContext() {}

    /**
     * Returns the lease of this run, for {@link Lease#fencingToken}, {@link Lease#isValid} and {@link
     * org.quorate.Transaction#ifHeld}. It may be passed to other threads, and is closed when the method returns.
     *
     * @throws IllegalStateException if this thread is in no such method, or {@code quorate.enabled} is false
     */
    public static Lease lease() {
        return current().lease();
    }

    /** Returns the {@link #lease}; empty if this thread is in no such method, or {@code quorate.enabled} is false. */
    public static Optional<Lease> findLease() {
        return Optional.ofNullable(CURRENT.get()).map(Run::lease);
    }

    /**
     * Returns the instant that this run stands for, which no other run of the job has. For a {@code cron}, this is the
     * last of its instants that had come when the run was granted; otherwise, the time of the grant.
     *
     * @throws IllegalStateException like {@link #lease}
     */
    public static Instant scheduledTime() {
        return current().scheduledTime();
    }

    private static Run current() {
        Run run = CURRENT.get();
        if (run == null)
            throw new IllegalStateException("this thread is not in a method with @RunOnce, or quorate.enabled is false;"
                    + " RunOnceContext.findLease() works in both cases");
        return run;
    }

    /** Returns whether this thread runs under that lock because of a call. */
    static boolean isCallOf(String lock) {
        Run run = CURRENT.get();
        return run != null && run.isCall() && run.lease().name().equals(lock);
    }

    /** Sets this thread's run, and returns the former one: a job may call another. */
    static @Nullable Run swap(@Nullable Run run) {
        Run former = CURRENT.get();
        if (run == null) CURRENT.remove();
        else CURRENT.set(run);
        return former;
    }
}
