package org.quorate.cli.bench;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.quorate.ClusterManager;
import org.quorate.Group;
import org.quorate.GroupChange;
import org.quorate.GroupListener;
import org.quorate.GroupMessage;
import org.quorate.agent.json.JsonObject;

/**
 * One node of the group benchmark, in its own process. For each load it joins a group, waits for the others, sends if
 * it is a sender, checks every delivered message, and prints one line of JSON when all senders are done. It can also
 * join a ring of Corosync nodes with their configuration file.
 */
public final class GroupNode implements GroupListener {
    private static final String GROUP = "load";
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** Most bytes that are sent but not delivered. */
    private static final int WINDOW_BYTES = 4 << 20;

    private static final int WINDOW_MESSAGES = 4096;
    private static final int LATENCIES = 1 << 21;
    private static final long ORDER_FACTOR = 0x9e3779b97f4a7c15L;

    private final int self;
    private final GroupLoad load;
    private final CountDownLatch complete = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final int window;
    private final Semaphore room;
    private final long[] latencies;
    private final com.sun.management.OperatingSystemMXBean process =
            ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class);

    // the following fields are confined to the callbacks
    private final long[] next = new long[1024];
    private int endedSenders;
    private long messages;
    private long bytes;
    private long wrong;
    private long order;
    private long firstNanos;
    private long lastNanos;
    private long longestGapNanos;
    private long cpuAtFirst;
    private long cpuNanos;
    private int latencyCount;

    GroupNode(int self, GroupLoad load) {
        this.self = self;
        this.load = load;
        boolean single = load.mode() == GroupLoad.Mode.LATENCY;
        this.window = single ? 1 : Math.max(2, Math.min(WINDOW_MESSAGES, WINDOW_BYTES / load.bytes()));
        this.room = new Semaphore(window);
        this.latencies = new long[single && self == 1 ? LATENCIES : 0];
    }

    /** Takes a corosync.conf, a data directory, the id of the node and the {@link GroupLoad#arguments}. */
    public static void main(String[] args) throws Exception {
        List<String> words = Arrays.asList(args);
        int self = Integer.parseInt(words.get(2));
        List<GroupLoad> loads = GroupLoad.parse(words.subList(3, words.size()));
        int exit = 0;
        try (ClusterManager node = ClusterManager.builder()
                .config(Path.of(words.get(0)))
                .dataDir(Path.of(words.get(1)))
                .nodeId(self)
                .start()) {
            for (GroupLoad load : loads) exit = Math.max(exit, new GroupNode(self, load).run(node));
        }
        System.exit(exit);
    }

    private int run(ClusterManager node) throws InterruptedException {
        try (Group group = node.joinGroup(GROUP + load.bytes(), this)) {
            return run(message -> send(group, message));
        }
    }

    /** Runs the load and returns the exit code. {@code group} sends a copy of a message to all members. */
    int run(Consumer<byte[]> group) throws InterruptedException {
        if (!complete.await(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            System.err.println("node " + self + ": members are missing");
            return 1;
        }
        if (self <= load.senders()) sendAll(group);
        boolean whole = ended.await(LIMIT.plus(load.limit()).toSeconds(), TimeUnit.SECONDS);
        System.out.println(report(whole));
        return whole && wrong == 0 ? 0 : 1;
    }

    private void sendAll(Consumer<byte[]> group) throws InterruptedException {
        LoadMessage message = LoadMessage.make(self, load.bytes());
        long sequence = 0;
        long start = System.nanoTime();
        long measuredAt = start + load.warmUp().toNanos();
        long counted = 0;
        for (long now = start; !load.isDone(counted, now - measuredAt); now = System.nanoTime()) {
            if (!room.tryAcquire()) {
                // wait for several: waking up costs more than a message
                int several = Math.max(1, window / 4);
                room.acquire(several);
                room.release(several - 1);
                now = System.nanoTime();
            }
            int flags = now < measuredAt ? LoadMessage.WARM_UP : 0;
            if (flags == 0) counted++;
            group.accept(message.stamped(sequence++, now, flags));
            if (now >= measuredAt && !load.gap().isZero()) {
                awaitIdle();
                LockSupport.parkNanos(load.gap().toNanos());
            }
        }
        group.accept(
                LoadMessage.make(self, LoadMessage.HEADER_BYTES).stamped(sequence, System.nanoTime(), LoadMessage.END));
    }

    private void awaitIdle() throws InterruptedException {
        room.acquire(window);
        room.release(window);
    }

    /** Sends a message. The window is smaller than the node's queue, so a refusal ends the measurement. */
    private void send(Group group, byte[] message) {
        group.send(message).whenComplete((done, failure) -> {
            if (failure == null) return;
            System.err.println("node " + self + ": " + failure);
            System.exit(1);
        });
    }

    @Override
    public void onMembersChange(GroupChange change) {
        membersChanged(change.members().size());
    }

    void membersChanged(int members) {
        if (members >= load.members()) complete.countDown();
    }

    @Override
    public void onMessage(GroupMessage received) {
        delivered(received.payload());
    }

    void delivered(byte[] payload) {
        long now = System.nanoTime();
        LoadMessage message = LoadMessage.of(payload);
        if (!message.isValid() || message.sender() < 0 || message.sender() >= next.length) {
            wrong++;
            return;
        }
        int sender = message.sender();
        if (message.sequence() != next[sender]) wrong++;
        next[sender] = message.sequence() + 1;
        if (message.has(LoadMessage.END)) {
            if (++endedSenders == load.senders()) {
                cpuNanos = process.getProcessCpuTime() - cpuAtFirst;
                ended.countDown();
            }
            return;
        }
        if (!message.has(LoadMessage.WARM_UP)) count(message, payload.length, now);
        if (sender == self) room.release();
    }

    private void count(LoadMessage message, int length, long now) {
        if (messages == 0) {
            firstNanos = now;
            cpuAtFirst = process.getProcessCpuTime();
        } else {
            longestGapNanos = Math.max(longestGapNanos, now - lastNanos);
        }
        lastNanos = now;
        messages++;
        bytes += length;
        order = (order + message.sender()) * ORDER_FACTOR + message.sequence();
        if (message.sender() == self && latencyCount < latencies.length)
            latencies[latencyCount++] = now - message.nanos();
    }

    private JsonObject report(boolean whole) {
        double seconds = Math.max(1, lastNanos - firstNanos) / 1e9;
        JsonObject line = new JsonObject()
                .put("node", self)
                .put("bytes", load.bytes())
                .put("messages", messages)
                .put("wrong", wrong)
                .put("ended", whole)
                .put("order", Long.toHexString(order))
                .put("seconds", Math.round(seconds * 1000) / 1000.0)
                .put("messagesPerSecond", Math.round(messages / seconds))
                .put("megabytesPerSecond", Math.round(bytes / seconds / 1e4) / 100.0)
                .put("longestGapMillis", longestGapNanos / 1_000_000)
                .put(
                        "beganAtMillis",
                        ManagementFactory.getRuntimeMXBean().getUptime() - (System.nanoTime() - firstNanos) / 1_000_000)
                .put("cpuNanos", cpuNanos)
                .put("heapLiveBytes", heapLiveBytes());
        if (latencyCount == 0) return line;
        Arrays.sort(latencies, 0, latencyCount);
        return line.put("p50Micros", micros(500)).put("p99Micros", micros(990)).put("p999Micros", micros(999));
    }

    /** Returns the size of the live heap. Runs a garbage collection, so call it only after the measurement. */
    private static long heapLiveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private double micros(long perMille) {
        return Math.round(latencies[(int) (latencyCount * perMille / 1000)] / 100.0) / 10.0;
    }
}
