package org.quorate.qa.moving;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.quorate.ClusterManager;
import org.quorate.Lease;
import org.quorate.MovableTask;
import org.quorate.SingletonOptions;

/**
 * The service {@code counter} of a {@link ServiceNode}. It prints {@code step NAME} for each call of its methods, and
 * {@code count NANOS TOKEN NUMBER} fifty times a second while it may act. One step can be held.
 */
final class CountingTask implements MovableTask {
    private static final CompletableFuture<Void> RELEASED = new CompletableFuture<>();
    private static volatile String held = "";

    private long count; // guarded by this, like the other
    private boolean isPaused;

    /** The long pause keeps a timeout from doing what a test expects of a failure. */
    static void offer(ClusterManager node, String preferred) {
        node.singleton(
                "counter",
                SingletonOptions.DEFAULT.prefer(preferred).pause(Duration.ofSeconds(1), Duration.ofMinutes(10)),
                new CountingTask());
    }

    static void hold(String step) {
        held = step;
    }

    static void release() {
        RELEASED.complete(null);
    }

    private static void step(String name, Object detail) {
        System.out.println("step " + name + " " + detail);
        if (name.equals(held)) RELEASED.join();
    }

    @Override
    public AutoCloseable start(Lease lease) {
        step("start", "");
        return run(lease, 0);
    }

    private synchronized AutoCloseable run(Lease lease, long from) {
        count = from;
        isPaused = false;
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        var unused = timer.scheduleWithFixedDelay(() -> count(lease), 0, 20, TimeUnit.MILLISECONDS);
        return () -> {
            timer.shutdown();
            timer.awaitTermination(1, TimeUnit.MINUTES);
            step("close", "");
        };
    }

    private synchronized void count(Lease lease) {
        long nanos = System.nanoTime(); // before the check, so that it lies within the lease
        if (!isPaused && lease.isValid())
            System.out.println("count " + nanos + " " + lease.fencingToken() + " " + ++count);
    }

    private synchronized long setPaused(boolean paused) {
        isPaused = paused;
        return count;
    }

    @Override
    public Departure depart() {
        return new Departure() {
            @Override
            public void finish(OutputStream out) throws IOException {
                long last = setPaused(true);
                new DataOutputStream(out).writeLong(last);
                out.flush();
                step("finish", last);
            }

            @Override
            public void cancel() {
                step("resume", "");
                setPaused(false);
            }
        };
    }

    @Override
    public Arrival arrive() {
        return new Arrival() {
            private long received;

            @Override
            public void receive(InputStream in) throws IOException {
                received = new DataInputStream(in).readLong();
                step("receive", received);
            }

            @Override
            public AutoCloseable start(Lease lease) {
                step("continue", received);
                return run(lease, received);
            }

            @Override
            public void cancel() {
                step("discard", "");
            }
        };
    }
}
