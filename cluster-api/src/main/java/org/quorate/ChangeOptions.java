package org.quorate;

import java.time.Duration;
import java.util.Collections;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Options for changes of the cluster. Immutable.
 *
 * <pre>{@code
 * node.admin().with(ChangeOptions.DEFAULT.force()).removeNode("app-3");
 * }</pre>
 */
public final class ChangeOptions {
    /** No force, no prepared nodes, a timeout of 30 s. */
    public static final ChangeOptions DEFAULT =
            new ChangeOptions(false, false, new TreeSet<>(), Duration.ofSeconds(30), step -> {}, OptionalLong.empty());

    private final boolean forced;
    private final boolean dryRun;
    private final SortedSet<NodeId> prepared;
    private final Duration timeout;
    private final Consumer<Progress> progress;
    private final OptionalLong requiredVersion;

    private ChangeOptions(
            boolean forced,
            boolean dryRun,
            SortedSet<NodeId> prepared,
            Duration timeout,
            Consumer<Progress> progress,
            OptionalLong requiredVersion) {
        this.forced = forced;
        this.dryRun = dryRun;
        this.prepared = Collections.unmodifiableSortedSet(prepared);
        this.timeout = timeout;
        this.progress = progress;
        this.requiredVersion = requiredVersion;
    }

    /** Returns a copy that makes a change that would otherwise be rejected, where the operation supports it. */
    public ChangeOptions force() {
        return new ChangeOptions(true, dryRun, prepared, timeout, progress, requiredVersion);
    }

    /**
     * Returns a copy that changes nothing: all members check the change and probe its links, and the report has the
     * configuration before and after it, and all problems.
     */
    public ChangeOptions dryRun() {
        return new ChangeOptions(forced, true, prepared, timeout, progress, requiredVersion);
    }

    /**
     * Returns a copy that names nodes of another kind, such as Corosync daemons, whose corosync.conf was already
     * replaced by hand with {@link ChangeException#configuration}. They follow the reload.
     */
    public ChangeOptions prepared(Set<NodeId> nodes) {
        return new ChangeOptions(forced, dryRun, new TreeSet<>(nodes), timeout, progress, requiredVersion);
    }

    /**
     * Returns a copy that makes the change only if the configuration still has {@code configVersion}, for example that
     * of a dry run. Otherwise the change fails with the problem {@code VERSION_DIFFERS}. Of all changes that require
     * the same version, on any nodes, at most one is made. A forced {@link ClusterAdmin#leave} leaves nevertheless.
     */
    public ChangeOptions ifVersion(long configVersion) {
        return new ChangeOptions(forced, dryRun, prepared, timeout, progress, OptionalLong.of(configVersion));
    }

    /** Returns a copy with another timeout for the agreement of the members. */
    public ChangeOptions timeout(Duration newTimeout) {
        return new ChangeOptions(forced, dryRun, prepared, newTimeout, progress, requiredVersion);
    }

    /** Returns a copy that reports each step to {@code action}. */
    public ChangeOptions onProgress(Consumer<Progress> action) {
        return new ChangeOptions(forced, dryRun, prepared, timeout, action, requiredVersion);
    }

    /** Whether {@link #force} is set. */
    public boolean isForced() {
        return forced;
    }

    /** Whether {@link #dryRun} is set. */
    public boolean isDryRun() {
        return dryRun;
    }

    /** Returns the prepared nodes. */
    public SortedSet<NodeId> prepared() {
        return prepared;
    }

    /** Returns the version of {@link #ifVersion}; empty if any version may be changed. */
    public OptionalLong requiredVersion() {
        return requiredVersion;
    }

    /** Returns the timeout. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns the receiver of the steps. */
    public Consumer<Progress> progress() {
        return progress;
    }
}
