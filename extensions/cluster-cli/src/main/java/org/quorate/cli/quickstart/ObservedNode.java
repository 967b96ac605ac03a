package org.quorate.cli.quickstart;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterConfig;
import org.quorate.ClusterException;
import org.quorate.ClusterKey;
import org.quorate.ClusterListener;
import org.quorate.ClusterManager;
import org.quorate.ClusterStatus;
import org.quorate.Group;
import org.quorate.GroupChange;
import org.quorate.GroupListener;
import org.quorate.GroupMessage;
import org.quorate.LinkStatus;
import org.quorate.Member;
import org.quorate.NodeId;
import org.quorate.Quorum;
import org.quorate.View;
import org.quorate.agent.socket.Failures;

/**
 * One node of the example, with a log of its events. Callbacks run on the node's thread; this object's monitor guards
 * the state and is notified of changes.
 */
final class ObservedNode implements ClusterListener, GroupListener {
    private static final String GROUP = "orders";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_NANOS = 5_000_000L;

    private final NodeId id;
    private final ClusterConfig config;
    private final ClusterKey key;
    private final CuttableWire wire;
    private final Path dataDir;
    private final ExampleClock clock;
    private final List<String> log = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();
    private final Map<String, Boolean> links = new TreeMap<>();
    private CompletableFuture<ClusterManager> running = new CompletableFuture<>();
    private CompletableFuture<Void> dying = CompletableFuture.completedFuture(null);
    private @Nullable Group group;
    private @Nullable View view;
    private @Nullable Quorum quorum;
    private int groupSize;

    /** The node gets a data directory of its own in {@code directory}. */
    ObservedNode(
            NodeId id, ClusterConfig config, ClusterKey key, CuttableWire wire, Path directory, ExampleClock clock) {
        this.id = id;
        this.config = config;
        this.key = key;
        this.wire = wire;
        this.dataDir = directory.resolve("node-" + id);
        this.clock = clock;
        running.cancel(false);
    }

    NodeId id() {
        return id;
    }

    /** Starts the node; does not wait. */
    synchronized void start() {
        note("starting");
        links.clear();
        messages.clear();
        view = null;
        quorum = null;
        groupSize = 0;
        running = ClusterManager.builder()
                .config(config, key)
                .nodeId(id.value())
                .dataDir(dataDir)
                .transport(wire.transport())
                .listener(this)
                .startAsync();
        running.whenComplete((node, failure) -> {
            if (failure != null) note("failed to start: " + failure.getMessage());
        });
    }

    /** Ends the node as if its process were killed: nothing that it says while it closes reaches the others. */
    void kill() {
        note("killed");
        wire.kill(id);
        dying = CompletableFuture.runAsync(this::close, task -> new Thread(task, "quickstart-kill").start());
    }

    /** Starts the node after {@link #kill}. */
    void restart() {
        dying.join();
        wire.revive(id);
        start();
    }

    void awaitReady() {
        await("itself ready", node().whenReady());
    }

    /** Joins the group of the example. */
    void joinGroup() {
        Group joined = node().joinGroup(GROUP, this);
        synchronized (this) {
            group = joined;
        }
    }

    /** Sends a text to the group; does not wait. */
    void send(String text) {
        Group to;
        synchronized (this) {
            to = group;
        }
        if (to == null) throw new QuickstartFailure("node " + id + " is not in the group");
        to.send(text).whenComplete((done, failure) -> {
            if (failure != null) note("could not send '" + text + "': " + failure.getMessage());
        });
    }

    ClusterStatus status() {
        return await("its status", node().status());
    }

    /** The versions of the members follow a moment after the view, and no listener is told of them. */
    ClusterStatus statusWithVersions() {
        long deadline = clock.deadlineNanos(TIMEOUT);
        while (System.nanoTime() - deadline < 0) {
            ClusterStatus status = status();
            if (status.view().members().stream()
                    .allMatch(member -> member.version().isPresent())) return status;
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw late("the versions of all members");
    }

    /** Stops the node. */
    void close() {
        starting()
                .handle((node, failure) -> {
                    if (node != null) node.close();
                    return id;
                })
                .join();
    }

    /** Waits for the result of {@code step}. A failure names {@code what}. */
    <T> T await(String what, CompletableFuture<T> step) {
        try {
            return step.get(clock.deadlineNanos(TIMEOUT) - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new QuickstartFailure("node " + id + " did not see " + what + ": "
                    + Failures.message(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (TimeoutException e) {
            throw late(what);
        } catch (InterruptedException e) {
            throw interrupted(what);
        }
    }

    /** Waits for {@code condition}, which is evaluated under the monitor. A failure names {@code what}. */
    synchronized void await(String what, BooleanSupplier condition) {
        long deadline = clock.deadlineNanos(TIMEOUT);
        try {
            while (!condition.getAsBoolean()) {
                long left = deadline - System.nanoTime();
                if (running.isCompletedExceptionally()) node(); // throws with the reason
                if (left <= 0) throw late(what);
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            throw interrupted(what);
        }
    }

    private QuickstartFailure late(String what) {
        return new QuickstartFailure("node " + id + " did not see " + what + " in time");
    }

    private static QuickstartFailure interrupted(String what) {
        Thread.currentThread().interrupt();
        return new QuickstartFailure("interrupted while waiting for " + what);
    }

    synchronized Optional<View> view() {
        return Optional.ofNullable(view);
    }

    /** Returns whether the view contains exactly {@code members} and is quorate. */
    synchronized boolean isQuorateWith(List<NodeId> members) {
        return view != null
                && quorum != null
                && quorum.isQuorate()
                && view.members().stream().map(Member::id).toList().equals(members);
    }

    /** Returns whether the node has a quorum decision that meets {@code condition}. */
    synchronized boolean hasQuorum(Predicate<Quorum> condition) {
        return quorum != null && condition.test(quorum);
    }

    synchronized int groupSize() {
        return groupSize;
    }

    /** Returns whether {@code link} is up to exactly this many peers. */
    synchronized boolean hasLinkUpTo(int link, int peers) {
        return links.entrySet().stream()
                        .filter(e -> e.getKey().endsWith("/" + link))
                        .filter(Map.Entry::getValue)
                        .count()
                == peers;
    }

    synchronized void forgetMessages() {
        messages.clear();
    }

    /** Returns the messages delivered since {@link #forgetMessages}, in order. */
    synchronized List<String> messages() {
        return List.copyOf(messages);
    }

    synchronized String events() {
        return log.stream().map(line -> "  " + line + "\n").collect(Collectors.joining());
    }

    /** Adds an event to the log. */
    synchronized void note(String event) {
        log.add(clock.now() + "  " + event);
        notifyAll();
    }

    @Override
    public synchronized void onView(View newView) {
        boolean isNew = view == null || !view.id().equals(newView.id());
        view = newView;
        notifyAll();
        if (isNew)
            note("view " + newView.id() + ": " + newView.members()
                    + (newView.joined().isEmpty() ? "" : ", joined " + newView.joined())
                    + (newView.left().isEmpty() ? "" : ", left " + newView.left()));
    }

    @Override
    public synchronized void onQuorumChange(Quorum newQuorum) {
        quorum = newQuorum;
        note(newQuorum.message());
    }

    @Override
    public synchronized void onLinkChange(LinkStatus link) {
        links.put(link.peer() + "/" + link.link(), link.isUp());
        note("link " + link.link() + " to node " + link.peer() + " is " + (link.isUp() ? "up" : "down") + ": "
                + link.message());
    }

    @Override
    public synchronized void onClose(Optional<ClusterException> failure) {
        note(failure.map(why -> "stopped: " + why.getMessage()).orElse("closed"));
    }

    @Override
    public synchronized void onMessage(GroupMessage message) {
        messages.add(message.text());
        notifyAll();
    }

    @Override
    public synchronized void onMembersChange(GroupChange change) {
        groupSize = change.members().size();
        note("group " + GROUP + " has " + groupSize + (groupSize == 1 ? " member" : " members") + " (" + change.reason()
                + ")");
    }

    private synchronized CompletableFuture<ClusterManager> starting() {
        return running;
    }

    /** Returns the node when it has started. */
    ClusterManager node() {
        return await("its start", starting());
    }
}
