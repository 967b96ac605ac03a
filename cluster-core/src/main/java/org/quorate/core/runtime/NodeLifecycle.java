package org.quorate.core.runtime;

import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterStatus;
import org.quorate.NodeId;
import org.quorate.View;
import org.quorate.core.config.LinkRoutes;
import org.quorate.core.protocol.NodeInput;
import org.quorate.core.runtime.callback.PendingRequests;
import org.quorate.core.runtime.loop.ConfigReader;
import org.quorate.core.runtime.loop.LoopQueue;
import org.quorate.core.runtime.loop.NodeDriver;
import org.quorate.core.runtime.loop.TransportPlan;
import org.quorate.core.runtime.state.RingIdFile;
import org.quorate.core.runtime.status.StatusTracker;
import org.quorate.core.system.OwnThread;
import org.quorate.core.system.SystemHost;
import org.quorate.internal.StateStore;
import org.quorate.spi.QuorumEngine;
import org.quorate.spi.TransportSession;
import org.quorate.spi.TransportSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the resources of a node: opens them, reports their status, and releases them when the node stops. Thread-safe. */
final class NodeLifecycle {
    private static final long LEAVE_MILLIS = 2000;
    private static final long CLOSE_MILLIS = 4700;
    private static final long CALLBACKS_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

    private record Running(
            TransportSession session, StateStore store, NodeDriver driver, NodeAssembly.EngineHandle engine) {}

    /** The failure that stopped the node, if there was one, and the resources to release. */
    private record Stopped(@Nullable Running parts, Optional<ClusterException> failure) {}

    final EventDispatcher events;
    final LoopQueue loopQueue = new LoopQueue();
    final NodeQuorumHost quorumHost;

    private final NodeSettings settings;
    private final NodeId self;
    private final NodeAssembly.EngineFactory engines;
    private final byte[] key;
    private final StatusTracker statusTracker;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Stopped> stopping = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final PendingRequests<ClusterStatus> statusRequests =
            new PendingRequests<>(PendingRequests.MANY, "the status");
    /** Status requests that wait for the first view; confined to the loop. */
    private final List<Long> early = new ArrayList<>();

    private final ReentrantLock lock = new ReentrantLock();
    private volatile NodeState state = NodeState.NEW; // changed under lock
    private @Nullable Running running; // guarded by lock
    private boolean leaving; // guarded by lock
    private volatile @Nullable Thread lifecycleThread;

    // the services that close with the node; the manager attaches them
    volatile Administration administration = Administration.NONE;
    volatile @Nullable NodeStore nodeStore;
    volatile @Nullable NodeLeases leases;

    NodeLifecycle(NodeSettings settings, NodeAssembly.EngineFactory engines, Clock clock) {
        this.settings = settings;
        this.self = settings.self();
        this.engines = engines;
        this.key = settings.key();
        this.statusTracker = new StatusTracker(settings.config(), settings.self(), clock);
        this.events = new EventDispatcher(
                settings,
                statusTracker,
                loopQueue,
                this::inNode,
                this::firstView,
                this::finish,
                () -> administration.outdated());
        this.quorumHost =
                new NodeQuorumHost(settings, loopQueue, events.groups().store());
    }

    NodeState state() {
        return state;
    }

    CompletableFuture<Void> whenClosed() {
        return future(ended);
    }

    CompletableFuture<View> start() {
        lock.lock();
        try {
            if (isStopped())
                return future(CompletableFuture.failedFuture(new ClusterException(
                        Code.CLOSED, "node " + self + " has stopped and cannot be started again; build a new one")));
            if (state != NodeState.NEW) throw new IllegalStateException("node " + self + " was already started");
            state = NodeState.JOINING;
        } finally {
            lock.unlock();
        }
        CompletableFuture<Void> opened = new CompletableFuture<>();
        boolean started = false;
        try {
            events.callbacks().prestart();
            Thread thread = OwnThread.newThread("cluster-" + self + "-life", () -> runLifecycle(opened));
            lifecycleThread = thread;
            thread.start();
            started = true;
        } catch (Throwable noThread) {
            failStart(noThread);
        } finally {
            if (!started) release(stopping.join());
        }
        if (started) opened.join(); // keeps the interrupt flag
        return future(events.started());
    }

    /**
     * Opens the node's resources, waits until the node stops, and releases them. One thread does all of this, so the
     * release needs no new thread when the system has none left. Thread-local values of libraries disappear with this
     * thread.
     */
    private void runLifecycle(CompletableFuture<Void> opened) {
        try {
            open();
        } catch (Throwable failure) {
            failStart(failure);
        }
        opened.complete(null);
        release(stopping.join());
    }

    private void failStart(Throwable failure) {
        if (failure instanceof ClusterException refused) {
            finish(NodeState.FAILED, String.valueOf(refused.getMessage()), refused);
        } else if (failure instanceof IOException) {
            String why = "cannot read the durable state (" + failure + "); check the data directory";
            finish(NodeState.FAILED, why, new ClusterException(Code.DATA_DIR_UNUSABLE, why, failure));
        } else {
            String why = "cannot start the node: " + failure;
            finish(NodeState.FAILED, why, new ClusterException(Code.INTERNAL_ERROR, why, failure));
        }
    }

    private <T> CompletableFuture<T> future(CompletableFuture<T> source) {
        return events.callbacks().future(source);
    }

    /** Whether the node needs the calling thread. A callback that blocked this thread would stop the node. */
    private boolean inNode() {
        return loopQueue.inLoop() || Thread.currentThread() == lifecycleThread;
    }

    /** Opens the data directory, the quorum provider, the engine and the sockets, in this order. */
    private void open() throws IOException {
        ConfigReader.checkKey(settings.config(), key);
        StateStore store = NodeAssembly.store(settings);
        @Nullable TransportSession session = null;
        boolean begun = false;
        try {
            long sequence = RingIdFile.read(store, self);
            long least = nodeStore == null ? 0 : nodeStore.open();
            if (Long.compareUnsigned(sequence, least) < 0) sequence = least;
            QuorumEngine quorum = NodeAssembly.quorum(settings, store, quorumHost, statusTracker::warn);
            NodeAssembly.EngineHandle engine = engines.make(settings.config(), self, quorum);
            TransportSettings links = new TransportPlan(settings.config(), self, new SystemHost()::resolve)
                    .settingsAtStart(key, warning -> LOG.warn("node {}: {}", self, warning));
            for (String warning : LinkRoutes.warnings(settings.config(), self, new SystemHost()))
                LOG.warn("node {}: {}", self, warning);
            ConfigReader reader = new ConfigReader(self, settings.source(), settings.config(), links);
            NodeDriver driver = new NodeDriver(self, engine.engine(), store, events, reader);
            session = NodeAssembly.transport(settings).open(links, driver);
            begun = begin(new Running(session, store, driver, engine), sequence);
        } finally {
            Arrays.fill(key, (byte) 0); // the transport keeps its own copy
            if (!begun) {
                TransportSession unused = session;
                if (unused != null) closeEach(unused::close);
                closeEach(() -> closeOwn(store));
            }
        }
    }

    /** Returns false if the node was closed in the meantime. */
    private boolean begin(Running parts, long sequence) {
        lock.lock();
        try {
            if (isStopped()) return false;
            running = parts;
            events.begin(parts.driver);
            parts.driver.begin(parts.session, sequence);
            loopQueue.open(parts.session.loop(), parts.driver);
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void firstView(View view) {
        lock.lock();
        try {
            if (state == NodeState.JOINING) state = NodeState.MEMBER;
        } finally {
            lock.unlock();
        }
        early.forEach(this::sendStatus);
        early.clear();
    }

    CompletableFuture<ClusterStatus> status() {
        CompletableFuture<ClusterStatus> future = new CompletableFuture<>();
        long ticket = statusRequests.open(future);
        if (ticket >= 0)
            loopQueue.execute(() -> {
                if (events.installed().isDone()) sendStatus(ticket);
                else early.add(ticket);
            });
        return future(future);
    }

    private @Nullable Running parts() {
        lock.lock();
        try {
            return running;
        } finally {
            lock.unlock();
        }
    }

    @Nullable
    TransportSession session() {
        Running parts = parts();
        return parts == null || isStopped() ? null : parts.session;
    }

    Duration longestPause() {
        Running parts = parts();
        return parts == null ? Duration.ZERO : parts.driver.longestPause.get();
    }

    private void sendStatus(long ticket) {
        Running parts = parts();
        if (parts == null) return;
        Map<String, Long> own = events.counters();
        own.put("effects.held", (long) parts.driver.heldEffects());
        own.putAll(administration.counters());
        if (nodeStore != null) own.putAll(nodeStore.counters());
        if (leases != null) own.putAll(leases.counters());
        ClusterStatus status = statusTracker.snapshot(
                parts.engine.quorum().get(),
                parts.session.peers(),
                parts.session.links(),
                List.of(parts.session.counters(), parts.engine.counters().get(), own));
        statusRequests.answer(ticket, events.callbacks(), future -> future.complete(status));
    }

    void stop(ClusterException why) {
        finish(NodeState.FAILED, String.valueOf(why.getMessage()), why);
    }

    void depart() {
        boolean first;
        boolean untouched;
        lock.lock();
        try {
            first = !leaving && !isStopped();
            untouched = state == NodeState.NEW;
            leaving = true;
        } finally {
            lock.unlock();
        }
        if (first) closeServices();
        if (first && untouched) finish(NodeState.LEFT, "closed before it was started", null);
        else if (first) loopQueue.submit(new NodeInput.Leave());
    }

    void close() {
        NodeLeases held = leases;
        if (held != null && state == NodeState.MEMBER && held.hasDeclaredStopTime()) {
            // the holders may need callbacks to stop
            if (events.callbacks().inCallback() && closeOnOwnThread()) return;
            closeEach(held::stopHolders);
        }
        leaveAndRelease();
    }

    private boolean closeOnOwnThread() {
        try {
            OwnThread.newThread("cluster-" + self + "-close", this::close).start();
            return true;
        } catch (OutOfMemoryError noThread) {
            return false;
        }
    }

    private void leaveAndRelease() {
        long begin = System.nanoTime();
        try {
            depart();
            if (!OwnThread.await(released, LEAVE_MILLIS)) {
                finish(
                        NodeState.FAILED,
                        "closed, but did not leave the cluster within " + LEAVE_MILLIS
                                + " ms; the other nodes will detect it by timeout",
                        null);
                long spent = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
                if (!OwnThread.await(released, CLOSE_MILLIS - CALLBACKS_MILLIS - spent))
                    LOG.warn("node {}: still releasing resources after the close timeout", self);
            }
            if (events.callbacks().inCallback()) return;
            long idleSince = System.nanoTime();
            events.callbacks().awaitIdle(CALLBACKS_MILLIS);
            events.groups()
                    .awaitHandlers(CALLBACKS_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - idleSince));
        } catch (RuntimeException fault) {
            LOG.error("node {}: close failed", self, fault);
        }
    }

    /**
     * Stops the node once: sets the final state, fails pending requests, and lets the node's thread release its
     * resources. Any thread.
     */
    private void finish(NodeState end, String why, @Nullable ClusterException failure) {
        Running parts;
        boolean untouched;
        lock.lock();
        try {
            if (isStopped()) return;
            untouched = state == NodeState.NEW;
            state = end;
            parts = running;
        } finally {
            lock.unlock();
        }
        if (end == NodeState.LEFT) LOG.info("node {} stopped: {}", self, why);
        else if (failure == null || failure.code() != Code.INTERNAL_ERROR) LOG.warn("node {} stopped: {}", self, why);
        else LOG.error("node {} stopped: {}", self, why, failure);
        String message = "node " + self + " has stopped: " + why;
        ClusterException closed = failure == null
                ? new ClusterException(Code.CLOSED, message)
                : new ClusterException(Code.CLOSED, message, failure);
        ClusterException startFailure = failure == null ? closed : failure;
        events.stop(Optional.ofNullable(failure), closed, startFailure);
        statusRequests.stop(closed, events.callbacks()::postAlways);
        loopQueue.close();
        Stopped last = new Stopped(parts, Optional.ofNullable(failure));
        stopping.complete(last);
        if (untouched) release(last);
    }

    private void release(Stopped last) {
        Running parts = last.parts;
        try {
            if (parts != null) closeEach(parts.session::close, parts.driver::endRecording);
            closeEach(quorumHost::close);
            closeServices(); // again, if the node has not failed
            if (parts != null) closeEach(() -> closeOwn(parts.store));
        } finally {
            Arrays.fill(key, (byte) 0);
            events.callbacks().postAlways(() -> {
                if (last.failure.isEmpty()) ended.complete(null);
                else ended.completeExceptionally(last.failure.get());
            });
            released.complete(null);
            events.callbacks().stopWhenIdle();
        }
    }

    private void closeServices() {
        NodeLeases held = leases;
        if (held != null) closeEach(held::close);
        NodeStore present = nodeStore;
        closeEach(administration::close);
        if (present != null) closeEach(present::close);
    }

    private void closeEach(Runnable... resources) {
        for (Runnable each : resources) {
            try {
                each.run();
            } catch (RuntimeException | Error fault) {
                LOG.warn("node {}: could not release a resource", self, fault);
            }
        }
    }

    /**
     * Closes a store that this node opened. A store provided by the application stays open, because it may outlive the
     * node.
     */
    private void closeOwn(StateStore store) {
        if (settings.stateStore().isEmpty()) store.close();
    }

    private boolean isStopped() {
        return state == NodeState.LEFT || state == NodeState.FAILED;
    }
}
