package org.quorate.core.node;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.quorate.ChangeOptions;
import org.quorate.ChangeReport;
import org.quorate.ClusterAdmin;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.Quorum;
import org.quorate.core.reconfig.ChangeService;
import org.quorate.core.runtime.NodeRuntime;
import org.quorate.core.runtime.NodeService;
import org.quorate.core.system.OwnThread;
import org.quorate.core.system.ServiceLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a data directory adds to its running node: it accepts joining nodes, changes the configuration, and detects that
 * this is outdated or that the node was removed. Thread-safe.
 */
final class NodeMaintenance implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMaintenance.class);

    private static final Duration CATCH_UP_PERIOD = Duration.ofSeconds(5);
    private static final Duration RETIREMENT = Duration.ofSeconds(3);

    private final NodeEnvironment environment;
    private final StoredNode node;
    private final NodeParts parts;
    private final NodeRuntime runtime;
    private final NodeAdmin admin;
    private final Optional<FormedMember> formed;
    private volatile @Nullable MemberServices services;
    private final AtomicBoolean leaving = new AtomicBoolean();
    private volatile CompletableFuture<Void> departure = CompletableFuture.completedFuture(null);
    private final Semaphore outdated = new Semaphore(0);
    /** Why the other members removed this node; empty if they have not. */
    private volatile String removal = "";

    private volatile boolean closed;
    private volatile @Nullable Thread catchUpThread;

    NodeMaintenance(NodeEnvironment environment, StoredNode node, NodeParts parts, Optional<FormedMember> formed) {
        this.formed = formed;
        this.environment = environment;
        this.node = node;
        this.parts = parts;
        this.runtime = parts.runtime();
        this.admin = new NodeAdmin(this::services, this::leave, runtime);
        parts.streams().useRoster(node.directory(), () -> services().changes().stored());
    }

    /** Starts the services, unless the node has already failed. */
    void begin() {
        if (isStopped()) return;
        try {
            MemberServices begun = MemberServices.begin(parts, node, environment, formed, this::removed);
            services = begun;
            if (closed) begun.close(); // the node has failed meanwhile
        } catch (ClusterException refused) {
            if (formed.isPresent()) throw refused; // formation cannot do without them
            LOG.warn(
                    "node {} does not accept joining nodes or configuration changes: {}",
                    node.name(),
                    refused.getMessage());
        }
    }

    MemberServices services() {
        if (closed) throw new ClusterException(Code.CLOSED, "node " + node.name() + " has stopped");
        MemberServices present = services;
        if (present != null) return present;
        throw new ClusterException(
                Code.REFUSED, "node " + node.name() + " cannot change the configuration; see its log for the reason");
    }

    ClusterAdmin admin() {
        return admin;
    }

    @Override
    public Map<String, Long> counters() {
        MemberServices present = services;
        return present == null ? Map.of() : present.counters();
    }

    private CompletableFuture<ChangeReport> leave(ChangeOptions options) {
        ChangeService changes = services().changes();
        if (options.isDryRun()) return LeaveOperation.askOthers(runtime.membership(), changes, options);
        if (!leaving.compareAndSet(false, true))
            throw new ClusterException(Code.REFUSED, "node " + node.name() + " is already leaving the cluster");
        LeaveOperation operation = new LeaveOperation(parts, node.name(), environment, options, this::stay);
        if (formed.isEmpty()) return operation.begin(changes);
        CompletableFuture<Void> over = new CompletableFuture<>();
        departure = over;
        CompletableFuture<ChangeReport> left;
        try {
            left = operation.begin(changes);
        } catch (RuntimeException refused) {
            left = CompletableFuture.failedFuture(refused);
            stay();
        }
        return left.whenComplete((report, failure) -> {
            over.complete(null);
            if (isStopped()) formed.get().awaitEnd();
        });
    }

    /** Is done unless the application is making this replica leave, which stops the node and moves its files. */
    CompletableFuture<Void> departure() {
        return departure;
    }

    /** Lets the other members remove this node, which goes on running until it is closed. */
    CompletableFuture<ChangeReport> withdraw(ChangeOptions options) {
        leaving.set(true);
        return services().changes().leave(options).whenComplete((left, refused) -> {
            if (refused != null) stay();
        });
    }

    /** Continues after a failed attempt to leave the cluster, unless the other members have removed this node. */
    private void stay() {
        leaving.set(false);
        if (!removal.isEmpty()) removed(removal);
    }

    /**
     * Asks the other members for newer configuration when they have some, and periodically while this node is alone
     * without quorum: they may have started or become reachable after this node started.
     */
    void beginCatchUp() {
        if (formed.isEmpty() && !environment.canCatchUp()) return;
        ServiceLoop loop =
                new ServiceLoop("the configuration check of node " + node.name(), () -> closed || isStopped());
        Thread asking = OwnThread.newThread(
                OwnThread.name(node.self(), "catch-up"),
                () -> loop.run(() -> {
                    boolean isOutdated = outdated.tryAcquire(CATCH_UP_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
                    try {
                        if (renew(isOutdated)) runtime.reloadHere();
                    } catch (ClusterException refused) {
                        if (refused.code() != Code.REMOVED) throw refused;
                        runtime.stop(refused);
                    }
                }));
        asking.start();
        catchUpThread = asking;
        if (closed) asking.interrupt();
    }

    /** Formation itself fetches the configuration for a node that is alone. */
    private boolean renew(boolean isOutdated) {
        if (formed.isPresent()) return isOutdated && formed.get().renew();
        return (isOutdated || isAlone()) && environment.catchUp().renew();
    }

    @Override
    public void outdated() {
        outdated.release();
    }

    private boolean isStopped() {
        return runtime.hasStopped();
    }

    private boolean isAlone() {
        Quorum quorum = runtime.membership().quorum();
        return runtime.membership().view().members().size() == 1
                && !quorum.missing().isEmpty()
                && !quorum.isQuorate();
    }

    /** Stops this node because the other members have removed it. Waits for the end of {@link #leave}. */
    private void removed(String why) {
        removal = why;
        if (!leaving.get())
            OwnThread.start(OwnThread.name(node.self(), "removed"), () -> {
                retire();
                runtime.stop(new ClusterException(
                        Code.REMOVED,
                        why + (formed.isPresent() ? "" : ConfigCatchUp.removedAdvice(environment.directory()))));
            });
    }

    /** Of two replicas of the store, one cannot go on without the other before both have agreed to that. */
    private void retire() {
        try {
            parts.store().retire(node.self()).get(RETIREMENT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException late) {
            LOG.warn("node {}: the store may still need the replica of this node", node.name());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed = true;
        Thread asking = catchUpThread;
        if (asking != null) asking.interrupt();
        MemberServices present = services;
        if (present != null) present.close();
        if (asking != null && asking != Thread.currentThread()) join(asking);
    }

    /** Waits for an interrupted thread, for one second at most: resolving a host name cannot be interrupted. */
    private static void join(Thread ending) {
        try {
            ending.join(1000);
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }
}
