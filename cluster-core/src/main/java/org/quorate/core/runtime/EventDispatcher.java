package org.quorate.core.runtime;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterConfig;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterListener;
import org.quorate.GroupChange;
import org.quorate.LinkStatus;
import org.quorate.NodeId;
import org.quorate.Quorum;
import org.quorate.Registration;
import org.quorate.ReloadReport;
import org.quorate.View;
import org.quorate.core.protocol.NodeEffect;
import org.quorate.core.protocol.NodeInput;
import org.quorate.core.protocol.RingView;
import org.quorate.core.runtime.callback.CallbackBounds;
import org.quorate.core.runtime.callback.CallbackQueue;
import org.quorate.core.runtime.callback.PendingRequests;
import org.quorate.core.runtime.group.GroupChannel;
import org.quorate.core.runtime.group.LocalGroups;
import org.quorate.core.runtime.group.MemberAttributes;
import org.quorate.core.runtime.loop.DriverListener;
import org.quorate.core.runtime.loop.LoopQueue;
import org.quorate.core.runtime.loop.NodeDriver;
import org.quorate.core.runtime.status.Snapshots.QuorumSnapshot;
import org.quorate.core.runtime.status.Snapshots.ViewSnapshot;
import org.quorate.core.runtime.status.StatusTracker;
import org.quorate.spi.QuorumEngine;
import org.quorate.spi.QuorumState;

/**
 * Connects the event loop to the application: turns events of the node into callbacks and completed futures, and
 * requests into inputs of the engine. Methods of {@link DriverListener} are called on the event loop, all others by any
 * thread.
 */
final class EventDispatcher implements DriverListener {
    private static final long MAX_WAIT_SECONDS = TimeUnit.DAYS.toSeconds(10_000);

    private final StatusTracker statusTracker;
    private final LoopQueue loopQueue;
    private final Consumer<View> firstView;
    private final Runnable outdated;
    private final Ending ending;
    private final CallbackQueue callbacks;
    private final List<Subscription> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<View> installed = new CompletableFuture<>();
    private final CompletableFuture<View> started = new CompletableFuture<>();
    private final GroupChannel groupChannel;
    private final LocalGroups groups;
    private final MemberAttributes attributes;
    private final NodeReadiness readiness;
    private volatile @Nullable MemberAttributes versions;
    private final PendingRequests<ReloadReport> reloads = new PendingRequests<>(PendingRequests.FEW, "a reload");
    private final PendingRequests<Quorum> quorumRequests =
            new PendingRequests<>(PendingRequests.FEW, "the quorum provider");
    private final PendingRequests<Quorum> quorumWaiters = new PendingRequests<>(PendingRequests.MANY, "quorum");
    private volatile @Nullable ViewSnapshot view;
    /** Guards the decision, because any thread can stop the node while the event loop applies a new one. */
    private final ReentrantLock decisionLock = new ReentrantLock();

    private volatile @Nullable QuorumSnapshot quorum; // changed under decisionLock
    /** Complete while this node is quorate. Not completed by a callback, so threads can wait for it. */
    private volatile CompletableFuture<Void> quorate = new CompletableFuture<>(); // changed under decisionLock

    private volatile @Nullable ClusterException stopped; // changed under decisionLock
    private volatile Optional<ClusterException> failure = Optional.empty(); // changed before stopped
    private volatile @Nullable NodeDriver driver;

    /** Stops the node. */
    interface Ending {
        void finish(NodeState end, String why, @Nullable ClusterException failure);
    }

    /** A listener that the application can remove. */
    private final class Subscription implements Registration {
        private final ClusterListener listener;
        private boolean active; // confined to the loop once the node runs
        private boolean knowsQuorum; // confined to the callbacks
        private volatile boolean closed;

        Subscription(ClusterListener listener, boolean active) {
            this.listener = listener;
            this.active = active;
        }

        /** Queues an event. On the event loop. */
        void post(Consumer<ClusterListener> event) {
            if (active) EventDispatcher.this.post(0, () -> call(event));
        }

        /** Reports the present state as if it had just come about, and then all events. On the event loop. */
        void begin() {
            active = true;
            View now = view;
            if (now == null) return;
            View all = new ViewSnapshot(now.id(), now.members(), now.members(), List.of(), quorum());
            post(each -> each.onView(all));
            postQuorum(all.quorum());
            NodeDriver running = driver;
            if (running != null) for (LinkStatus link : running.links()) post(each -> each.onLinkChange(link));
        }

        /** Queues a decision. On the event loop. */
        void postQuorum(Quorum decision) {
            post(each -> {
                knowsQuorum = decision.isQuorate();
                each.onQuorumChange(decision);
            });
        }

        /** Queues the loss of quorum and the end, even if the callback queue is full. No event follows. */
        void end() {
            if (!listeners.remove(this)) return;
            callbacks.postAlways(() -> {
                try {
                    if (knowsQuorum) call(each -> each.onQuorumChange(quorum()));
                } finally {
                    call(each -> each.onClose(failure));
                    closed = true;
                }
            });
        }

        private void call(Consumer<ClusterListener> event) {
            if (!closed) event.accept(listener);
        }

        @Override
        public void close() {
            closed = true;
            listeners.remove(this);
        }
    }

    /** {@code inNode} returns whether the node needs the calling thread. */
    EventDispatcher(
            NodeSettings settings,
            StatusTracker statusTracker,
            LoopQueue loopQueue,
            BooleanSupplier inNode,
            Consumer<View> firstView,
            Ending ending,
            Runnable outdated) {
        this.statusTracker = statusTracker;
        this.loopQueue = loopQueue;
        this.firstView = firstView;
        this.ending = ending;
        this.outdated = outdated;
        this.callbacks = new CallbackQueue(
                settings.self(),
                CallbackBounds.ofHeap(Runtime.getRuntime().maxMemory()),
                settings.callbackExecutor(),
                inNode,
                this::backpressureChanged);
        this.groupChannel = new GroupChannel(loopQueue, callbacks, this::post);
        this.groups =
                new LocalGroups(settings.self(), settings.config(), NodeAssembly.processId(), loopQueue, groupChannel);
        boolean unused = statusTracker.setAttributes(settings.self(), settings.attributes());
        this.attributes = groups.attributes(settings.attributes(), this::attributesReceived);
        this.readiness = new NodeReadiness(settings.self(), groups.store(), callbacks);
        for (ClusterListener each : settings.listeners()) listeners.add(new Subscription(each, true));
    }

    private void backpressureChanged() {
        loopQueue.submit(() -> new NodeInput.CallbackBacklog(callbacks.backpressure()));
    }

    CallbackQueue callbacks() {
        return callbacks;
    }

    void begin(NodeDriver nodeDriver) {
        driver = nodeDriver;
    }

    /** Adds a listener, which receives the present state first. */
    Registration addListener(ClusterListener listener) {
        Subscription added = new Subscription(listener, false);
        listeners.add(added);
        loopQueue.execute(added::begin);
        if (stopped != null) added.end();
        return added;
    }

    /** Completes with the first view on the event loop. Wait for it, but do not add dependent stages. */
    CompletableFuture<View> installed() {
        return installed;
    }

    /** Completes with the first view in a callback, after the listeners have received it. */
    CompletableFuture<View> started() {
        return started;
    }

    /** Returns the newest view; any thread. */
    View view() {
        return present(view);
    }

    /** Returns the newest decision; any thread. */
    QuorumSnapshot quorum() {
        return present(quorum);
    }

    private static <T> T present(@Nullable T value) {
        if (value == null) throw new IllegalStateException("no membership has been formed yet");
        return value;
    }

    boolean awaitQuorum(Duration timeout) throws InterruptedException {
        if (callbacks.inCallback())
            throw new IllegalStateException("a callback cannot wait for its own node; use whenQuorate().thenAccept, or"
                    + " wait on another thread");
        try {
            quorate.get(
                    Math.min(timeout.toSeconds(), MAX_WAIT_SECONDS) * 1000 + timeout.toMillisPart(),
                    TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (ExecutionException ended) {
            throw ended.getCause() instanceof ClusterException why ? why : new IllegalStateException(ended);
        }
    }

    CompletableFuture<Quorum> whenQuorate() {
        return quorumWaiters.await(callbacks, ticket -> {
            Quorum now = quorum;
            if (now != null && now.isQuorate()) quorumWaiters.answer(ticket, callbacks, same -> same.complete(now));
        });
    }

    NodeReadiness readiness() {
        return readiness;
    }

    /**
     * Posts the last callbacks: the loss of quorum, the end, then the failure of all pending requests. Later requests
     * fail.
     *
     * @param why the failure that stopped the node, if there was one
     * @param closed failure of pending requests
     * @param startFailure failure of the futures for the first view
     */
    void stop(Optional<ClusterException> why, ClusterException closed, ClusterException startFailure) {
        decisionLock.lock();
        try {
            failure = why;
            stopped = closed;
            QuorumSnapshot last = quorum;
            if (last != null)
                quorum = new QuorumSnapshot(
                        QuorumState.builder(false, String.valueOf(closed.getMessage()))
                                .build(),
                        last.missingNodes(),
                        0,
                        List.of());
            if (quorate.isDone()) quorate = new CompletableFuture<>();
            quorate.completeExceptionally(closed); // also wakes the threads that wait for it
        } finally {
            decisionLock.unlock();
        }
        readiness.stop(closed);
        installed.completeExceptionally(startFailure);
        for (Subscription each : listeners) each.end();
        callbacks.postAlways(() -> started.completeExceptionally(startFailure));
        quorumWaiters.stop(closed, callbacks::postAlways);
        groups.stop(closed);
        reloads.stop(closed, callbacks::postAlways);
        quorumRequests.stop(closed, callbacks::postAlways);
    }

    private <T> CompletableFuture<T> request(PendingRequests<T> requests, LongFunction<NodeInput> input) {
        CompletableFuture<T> future = new CompletableFuture<>();
        long ticket = requests.open(future);
        if (ticket >= 0) loopQueue.submit(input.apply(ticket));
        return callbacks.future(future);
    }

    /** Returns counters of callbacks and groups in a new map. */
    Map<String, Long> counters() {
        TreeMap<String, Long> counters = new TreeMap<>();
        callbacks.count(counters);
        groups.count(counters);
        attributes.count(counters);
        MemberAttributes announcing = versions;
        if (announcing != null) announcing.count(counters);
        return counters;
    }

    // quorum

    CompletableFuture<Quorum> request(QuorumEngine.Input.Request request) {
        return request(quorumRequests, ticket -> new NodeInput.QuorumRequest(ticket, request));
    }

    @Override
    public void quorumAnswered(long ticket, Optional<String> refusal, QuorumState state) {
        Quorum decision = statusTracker.quorum(state);
        quorumRequests.answer(ticket, callbacks, answer -> {
            if (refusal.isEmpty()) answer.complete(decision);
            else answer.completeExceptionally(new ClusterException(Code.REFUSED, refusal.get()));
        });
    }

    // reloads

    CompletableFuture<ReloadReport> reload() {
        return request(reloads, NodeInput.Reload::new);
    }

    CompletableFuture<ReloadReport> reloadHere() {
        return request(reloads, NodeInput.ReloadHere::new);
    }

    @Override
    public void outdated() {
        outdated.run();
    }

    @Override
    public void configurationApplied(ClusterConfig config) {
        statusTracker.configure(config);
        groups.store().configure(config);
        readiness.update();
        updateMembers();
    }

    @Override
    public void reloadEnded(List<Long> tickets, Optional<String> refusal, ReloadReport report) {
        for (long ticket : tickets)
            reloads.answer(ticket, callbacks, ended -> {
                if (refusal.isEmpty()) ended.complete(report);
                else
                    ended.completeExceptionally(new ClusterException(
                            Code.CONFIGURATION_INVALID, "this node keeps its current configuration: " + refusal.get()));
            });
    }

    // groups

    void exchangeVersions() {
        versions = groups.versions(this::versionReceived);
    }

    MemberAttributes attributes() {
        return attributes;
    }

    LocalGroups groups() {
        return groups;
    }

    // events of the node, on the event loop

    @Override
    public void stepping() {
        callbacks.beginBatch();
    }

    @Override
    public void stepped() {
        callbacks.endBatch();
        callbacks.checkProgress();
    }

    @Override
    public void viewInstalled(RingView installedView) {
        groups.store().viewInstalled(installedView);
        statusTracker.install(installedView);
        ViewSnapshot next = statusTracker.view(installedView.quorum());
        boolean first = view == null;
        boolean decided = decide(next.quorum(), next);
        readiness.viewInstalled(next);
        if (first) firstView.accept(next);
        if (first) installed.complete(next);
        notifyAll(each -> each.onView(next));
        if (decided) for (Subscription each : listeners) each.postQuorum(next.quorum());
        if (first) callbacks.postAlways(() -> started.complete(next));
        answerQuorumWaiters(next.quorum());
    }

    /** Applies the attributes that a member publishes. */
    private void attributesReceived(NodeId node, Map<String, String> values) {
        if (!statusTracker.setAttributes(node, values)) return;
        updateMembers();
        ViewSnapshot present = view;
        if (present == null) return;
        ViewSnapshot next = new ViewSnapshot(present.id(), present.members(), List.of(), List.of(), present.quorum());
        notifyAll(each -> each.onView(next));
    }

    private void versionReceived(NodeId node, String version) {
        if (statusTracker.setVersion(node, version)) updateMembers();
    }

    /** Applies new votes, addresses and attributes to the members of the present view. */
    private void updateMembers() {
        ViewSnapshot last = view;
        if (last == null || stopped != null) return;
        ViewSnapshot next = statusTracker.view(quorum().state());
        view = new ViewSnapshot(next.id(), next.members(), next.joined(), next.left(), last.quorum());
    }

    private void notifyAll(Consumer<ClusterListener> event) {
        for (Subscription each : listeners) each.post(event);
    }

    @Override
    public void quorumChanged(QuorumState changed) {
        groups.store().quorumChanged(changed);
        QuorumSnapshot newest = statusTracker.quorum(changed);
        boolean decided = decide(newest, view);
        readiness.quorumChanged(newest);
        updateMembers();
        if (decided) for (Subscription each : listeners) each.postQuorum(newest);
        answerQuorumWaiters(newest);
    }

    /**
     * Applies a decision and the view that it is for, unless the node has stopped. Returns whether the decision differs
     * from the previous one.
     */
    private boolean decide(QuorumSnapshot newest, @Nullable ViewSnapshot current) {
        decisionLock.lock();
        try {
            if (stopped != null) return false;
            boolean changed = !newest.equals(quorum);
            quorum = newest; // first, so that whoever sees the view also sees its decision
            view = current; // before those who wait for quorum continue
            if (newest.isQuorate()) quorate.complete(null);
            else if (quorate.isDone()) quorate = new CompletableFuture<>();
            return changed;
        } finally {
            decisionLock.unlock();
        }
    }

    private void answerQuorumWaiters(QuorumSnapshot newest) {
        if (!newest.isQuorate()) return;
        quorumWaiters.answerAll(callbacks, each -> each.complete(newest));
    }

    @Override
    public void peerExited(NodeId peer, boolean hasExited) {
        statusTracker.setExited(peer, hasExited);
    }

    @Override
    public void linkChanged(LinkStatus link) {
        notifyAll(each -> each.onLinkChange(link));
    }

    @Override
    public void paused(Duration atLeast) {
        notifyAll(each -> each.onPause(atLeast));
    }

    @Override
    public void orderEnded() {
        groups.store().orderEnded();
    }

    @Override
    public void tokenAccepted(long atNanos) {
        groups.store().tokenAccepted(atNanos);
    }

    @Override
    public void barriersReached(int count) {
        groups.store().barriersReached(count);
    }

    @Override
    public void groupChanged(String group, GroupChange change) {
        groups.changed(group, change);
    }

    @Override
    public void groupMessage(NodeEffect.GroupMessage delivered) {
        groups.message(delivered);
    }

    @Override
    public void sendFailed(long ticket, Code reason, String why) {
        groupChannel.sendFailed(ticket, reason, why);
    }

    @Override
    public void left() {
        ending.finish(NodeState.LEFT, "it was closed", null);
    }

    @Override
    public void stopped(Code reason, String why, @Nullable Throwable cause) {
        ending.finish(
                NodeState.FAILED,
                why,
                cause == null ? new ClusterException(reason, why) : new ClusterException(reason, why, cause));
    }

    private void post(int bytes, Runnable callback) {
        NodeDriver running = driver;
        if (stopped != null || callbacks.post(bytes, callback) || running == null) return;
        running.stop(
                Code.QUEUE_FULL,
                "this node's callback queue is full with " + callbacks.size()
                        + " callbacks; dropping one would break the order, so the node stops. Make the listeners faster");
    }
}
