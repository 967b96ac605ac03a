package org.quorate.core.runtime;

import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorate.ClusterAdmin;
import org.quorate.ClusterConfig;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterListener;
import org.quorate.ClusterManager;
import org.quorate.ClusterStatus;
import org.quorate.ClusterStore;
import org.quorate.Group;
import org.quorate.GroupListener;
import org.quorate.LeaderElection;
import org.quorate.LockOptions;
import org.quorate.LockService;
import org.quorate.Member;
import org.quorate.NodeId;
import org.quorate.Quorum;
import org.quorate.QuorumOverrides;
import org.quorate.Readiness;
import org.quorate.Registration;
import org.quorate.ReloadReport;
import org.quorate.RequestGroup;
import org.quorate.RequestHandler;
import org.quorate.ServiceAdmin;
import org.quorate.SingletonOptions;
import org.quorate.SingletonService;
import org.quorate.SingletonTask;
import org.quorate.View;
import org.quorate.core.runtime.callback.Callbacks;
import org.quorate.core.runtime.group.ReplicaGroup;
import org.quorate.core.runtime.loop.TransportPlan;
import org.quorate.core.system.OwnThread;
import org.quorate.core.system.SystemHost;
import org.quorate.spi.LinkProbes;
import org.quorate.spi.ProbeSession;
import org.quorate.spi.QuorumEngine;

/**
 * A {@link ClusterManager} that runs one node: passes requests to its event loop, its services and its
 * {@link NodeLifecycle}. Futures that it returns complete in callbacks, so dependent stages never run on the event loop.
 */
public final class EmbeddedClusterManager implements ClusterManager, ProbingNode {
    private static final long LISTENERS_MILLIS = 1000;

    private final NodeSettings settings;
    final NodeLifecycle life;
    private final EventDispatcher events;
    private final OwnProbes probes;
    private final Overrides overrides = new Overrides();

    /** Creates a node without starting it. */
    public static EmbeddedClusterManager of(NodeSettings settings, Clock clock) {
        return new EmbeddedClusterManager(settings, NodeAssembly.EngineFactory::real, clock);
    }

    EmbeddedClusterManager(NodeSettings settings, NodeAssembly.EngineFactory engines, Clock clock) {
        this.settings = settings;
        this.life = new NodeLifecycle(settings, engines, clock);
        this.events = life.events;
        this.probes = new OwnProbes(settings.self(), life::session, life.loopQueue, events.callbacks());
    }

    @Override
    public Member self() {
        return view().member(selfId()).orElseThrow();
    }

    @Override
    public View view() {
        return events.view();
    }

    @Override
    public Quorum quorum() {
        return events.quorum();
    }

    private NodeId selfId() {
        return settings.self();
    }

    /** Returns the node's state. */
    public NodeState state() {
        return life.state();
    }

    /** Sets what the node's data directory adds to it. Call this before the application receives the node. */
    public void administer(Administration services) {
        life.administration = services;
    }

    /** Returns the group through which the replicated store uses the ring. */
    public ReplicaGroup replicaGroup() {
        return events.groups().store();
    }

    @Override
    public ClusterAdmin admin() {
        return life.administration.admin();
    }

    /** Sets the replicated store. Call this before {@link #start}. */
    public void attach(NodeStore ownStore) {
        life.nodeStore = ownStore;
    }

    /** Sets the locks and services. Call this before {@link #start}. */
    public void attach(NodeLeases ownLeases) {
        life.leases = ownLeases;
    }

    /** Returns the locks and services; empty if none were attached. */
    public Optional<NodeLeases> attachedLeases() {
        return Optional.ofNullable(life.leases);
    }

    private NodeLeases leases() {
        NodeLeases present = life.leases;
        if (present == null) throw new ClusterException(Code.REFUSED, "this node has no locks");
        return present;
    }

    @Override
    public LockService locks() {
        return leases().locks();
    }

    @Override
    public LeaderElection election(String name, LockOptions options) {
        return leases().election(name, options);
    }

    @Override
    public SingletonService singleton(String name, SingletonOptions options, SingletonTask task) {
        return leases().singleton(name, options, task);
    }

    @Override
    public ServiceAdmin services() {
        return leases().services();
    }

    @Override
    public ClusterStore store() {
        return nodeStore().forApplication();
    }

    /** Returns the store that was attached. */
    public NodeStore nodeStore() {
        NodeStore present = life.nodeStore;
        if (present == null) throw new ClusterException(Code.REFUSED, "this node has no store");
        return present;
    }

    /** Returns the longest recent time for which this node did not run although it had work. */
    public Duration longestPause() {
        return life.longestPause();
    }

    /** Returns the callbacks of this node. */
    public Callbacks callbacks() {
        return events.callbacks();
    }

    @Override
    public Registration addListener(ClusterListener listener) {
        return events.addListener(listener);
    }

    @Override
    public boolean awaitQuorum(Duration timeout) throws InterruptedException {
        return events.awaitQuorum(timeout);
    }

    @Override
    public CompletableFuture<Quorum> whenQuorate() {
        return events.whenQuorate();
    }

    @Override
    public Readiness readiness() {
        return events.readiness().get();
    }

    @Override
    public CompletableFuture<Readiness> whenReady() {
        return events.readiness().whenReady();
    }

    /** Like {@link #awaitQuorum}, until the node has been ready once. */
    public boolean awaitFirstReadiness(Duration timeout) throws InterruptedException {
        try {
            events.readiness().first().get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (ExecutionException ended) {
            throw ended.getCause() instanceof ClusterException why ? why : new IllegalStateException(ended);
        }
    }

    /** Receives each change of the store's condition, on the event loop. */
    public void storeChanged(NodeStore.Condition condition) {
        events.readiness().storeChanged(condition);
    }

    @Override
    public CompletableFuture<Void> whenClosed() {
        return life.whenClosed();
    }

    @Override
    public CompletableFuture<Void> setAttributes(Map<String, String> attributes) {
        return events.attributes().set(attributes);
    }

    @Override
    public Group joinGroup(String name, GroupListener listener) {
        return events.groups().join(name, listener);
    }

    @Override
    public RequestGroup joinRequestGroup(String name, RequestHandler handler) {
        return events.groups().requests(name, handler);
    }

    /**
     * Opens the sockets and joins the other nodes. Completes with the first view; fails with a {@link ClusterException}
     * if the node cannot start. Call it once.
     */
    public CompletableFuture<View> start() {
        return life.start();
    }

    /** Whether the calling thread runs a callback of this node. Such a thread must not wait for the node. */
    public boolean inCallback() {
        return events.callbacks().inCallback();
    }

    /**
     * Waits for the first view and returns it. Waits up to one second for the listeners to receive it first, but no
     * longer, because a listener may be waiting for the calling thread.
     *
     * @throws ClusterException if the node could not be started
     */
    public View awaitFirstView() {
        boolean unused = OwnThread.await(events.started(), LISTENERS_MILLIS);
        try {
            return events.installed().join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof ClusterException refused) throw refused;
            throw failed;
        }
    }

    /** Lets this node announce its version and learn those of the other members. Call it once, before the start. */
    public void exchangeVersions() {
        events.exchangeVersions();
    }

    /** Returns whether there is a view. Before that, {@link #view} and {@link #quorum} throw. */
    public boolean hasView() {
        return events.installed().isDone() && !events.installed().isCompletedExceptionally();
    }

    @Override
    public CompletableFuture<ClusterStatus> status() {
        return life.status();
    }

    @Override
    public CompletionStage<Long> openProbes(LinkProbes.Window window) {
        return probes.request(probe -> probe.openProbes(window));
    }

    @Override
    public void closeProbes(long number) {
        probes.run(probe -> probe.closeProbes(number));
    }

    @Override
    public CompletionStage<List<LinkProbes.Path>> probes(long number) {
        return probes.request(probe -> probe.probes(number));
    }

    @Override
    public boolean canProbe() {
        return probes.isAvailable();
    }

    @Override
    public Optional<ProbeSession> bindProbes(SortedMap<Integer, InetSocketAddress> own) {
        Optional<ProbeSession> present = probes.from(own);
        return present.isPresent() ? present : NodeAssembly.transport(settings).openProbes(own);
    }

    @Override
    public SortedMap<Integer, SortedMap<Integer, InetSocketAddress>> addresses(ClusterConfig config) {
        return new TransportPlan(config, selfId(), new SystemHost()::resolve).addresses();
    }

    @Override
    public QuorumOverrides quorumOverrides() {
        return overrides;
    }

    private final class Overrides implements QuorumOverrides {
        @Override
        public CompletableFuture<Quorum> setExpectedVotes(int votes) {
            return events.request(new QuorumEngine.Input.SetExpectedVotes(votes));
        }

        @Override
        public CompletableFuture<Quorum> setVotes(NodeId node, int votes) {
            return events.request(new QuorumEngine.Input.SetNodeVotes(node, votes));
        }

        @Override
        public CompletableFuture<Quorum> cancelWaitForAll() {
            return events.request(new QuorumEngine.Input.CancelWaitForAll());
        }
    }

    /** Makes all nodes read their configuration again; see {@link ClusterAdmin#reload}. */
    public CompletableFuture<ReloadReport> reload() {
        return events.reload();
    }

    /** Makes only this node read its configuration again, because the others already use it. */
    public CompletableFuture<ReloadReport> reloadHere() {
        return events.reloadHere();
    }

    /** Stops the node immediately as failed, without notifying the other nodes. */
    public void stop(ClusterException why) {
        life.stop(why);
    }

    /** Begins to leave the ring, and notifies the other nodes. {@link #whenClosed} reports the end. */
    public void depart() {
        life.depart();
    }

    @Override
    public void close() {
        life.close();
    }

    /** Returns name and id, such as {@code node app-1 (1)}. */
    @Override
    public String toString() {
        return settings.config()
                .node(selfId())
                .map(entry -> "node " + entry.displayName() + " (" + selfId() + ")")
                .orElseGet(() -> "node " + selfId());
    }
}
