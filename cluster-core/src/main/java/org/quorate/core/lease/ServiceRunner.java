package org.quorate.core.lease;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.Lease;
import org.quorate.SingletonTask;
import org.quorate.core.system.OwnThread;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a service for one lease: starts it, checks its health, restarts it, and stops it.
 *
 * @param starts limits how many services of the node start at the same time
 * @param started tells the cluster that the service runs
 * @param period between two health checks, and before the first restart
 */
record ServiceRunner(
        SingletonTask task,
        int restarts,
        Semaphore starts,
        Executor workers,
        Consumer<LocalLease> started,
        Duration period)
        implements Campaign.Term {
    private static final int MAX_BAD_CHECKS = 3;
    private static final int MAX_DOUBLINGS = 6;
    /** After running this long, a service has all its restarts again. */
    private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(ServiceRunner.class);

    @Override
    public String run(LocalLease lease, StopSignal stop) {
        int failures = 0;
        while (true) {
            long begin = System.nanoTime();
            String failure = runOnce(lease, stop);
            if (stop.isRaised() || !lease.isValid()) return "";
            if (System.nanoTime() - begin > STABLE_NANOS) failures = 0;
            LOG.warn(
                    "service \"{}\" has failed, with {} restarts left here: {}",
                    lease.name(),
                    restarts - failures,
                    failure);
            if (failures == restarts) return failure;
            if (stop.await(period.multipliedBy(1L << Math.min(failures++, MAX_DOUBLINGS)))) return "";
        }
    }

    /** Returns when the service has stopped: with its failure, unless it was asked to. */
    private String runOnce(LocalLease lease, StopSignal stop) {
        AutoCloseable running;
        try {
            running = stop.interrupting(() -> start(lease));
        } catch (Throwable thrown) {
            if (!stop.isRaised() || lease.closed.isDone())
                LOG.warn("service \"{}\" could not start", lease.name(), thrown);
            return "its start threw " + thrown;
        }
        try {
            LOG.info("service \"{}\" runs with token {}", lease.name(), lease.fencingToken());
            started.accept(lease);
            watchHealth(stop);
            return MAX_BAD_CHECKS + " health checks in a row failed or were late";
        } finally {
            stop(lease, running);
        }
    }

    private AutoCloseable start(Lease lease) throws Exception {
        starts.acquire();
        try {
            if (!lease.isValid()) throw new ClusterException(Code.LEASE_LOST, lease + " has ended");
            return requireNonNull(task.start(lease), "start returned null instead of what stops the service");
        } finally {
            starts.release();
        }
    }

    /** Returns when the service has to stop or is not healthy. A check that hangs is not started again. */
    private void watchHealth(StopSignal stop) {
        CompletableFuture<Boolean> check = CompletableFuture.completedFuture(true);
        int bad = 0;
        while (!stop.await(period)) {
            bad = check.getNow(false) ? 0 : bad + 1;
            if (bad == MAX_BAD_CHECKS) return;
            if (check.isDone())
                check = check.thenApplyAsync(last -> task.isHealthy(), workers).exceptionally(thrown -> false);
        }
    }

    private void stop(LocalLease lease, AutoCloseable running) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        long millis = TimeUnit.NANOSECONDS.toMillis(lease.stopNanos());
        try (running) {
            workers.execute(() -> {
                if (!OwnThread.await(stopped, millis))
                    LOG.warn(
                            "service \"{}\" has not stopped after {} ms; it cannot move while its lease lasts",
                            lease.name(),
                            millis);
            });
        } catch (Throwable thrown) {
            LOG.warn("service \"{}\" threw an exception while it stopped, and counts as stopped", lease.name(), thrown);
        }
        stopped.complete(null);
        LOG.info("service \"{}\" has stopped", lease.name());
    }
}
