package org.quorate.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.Lease;
import org.quorate.LockOptions;
import org.quorate.SingletonTask;

/** What a node does with the service that it has to run. */
@Timeout(120)
class ServiceRunnerTest {
    private final LeaseLab lab = new LeaseLab();
    private final StopSignal stop = new StopSignal();
    private final Semaphore starts = new Semaphore(1);
    private final List<String> events = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        stop.raise();
        lab.close();
    }

    private String run(SingletonTask task) {
        try (LocalLease lease = lab.grant(LockOptions.DEFAULT)) {
            return new ServiceRunner(task, 1, starts, lab.workers, started -> {}, Duration.ofMillis(1))
                    .run(lease, stop);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "throws", "hangs"})
    void anUnhealthyServiceIsRestartedAndThenGivenUp(String check) {
        String failure = run(new SingletonTask() {
            @Override
            public AutoCloseable start(Lease lease) {
                events.add("start");
                return () -> events.add("stop");
            }

            @Override
            public boolean isHealthy() {
                if (check.equals("throws")) throw new IllegalStateException();
                if (check.equals("hangs")) stop.await();
                return !check.equals("false");
            }
        });

        assertThat(failure).startsWith("3 health checks");
        assertThat(events).containsExactly("start", "stop", "start", "stop");
    }

    @Test
    void aServiceThatClosesItsLeaseIsNotOfferedAgainAtOnce() {
        Duration period = Duration.ofMillis(300);
        LocalLease lease = lab.grant(LockOptions.DEFAULT);
        SingletonTask task = own -> {
            own.close();
            throw new IllegalStateException("no disk");
        };
        long begin = System.nanoTime();

        new ServiceRunner(task, 1, starts, lab.workers, started -> {}, period).run(lease, stop);

        assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(period.toNanos()); // load only adds to it
    }

    @Test
    void aStartTakesItsTurnAndIsInterruptedWithoutCountingAsAFailure() {
        String failure = run(lease -> {
            events.add(starts.availablePermits() + " free");
            lab.workers.execute(stop::raise);
            return new CompletableFuture<AutoCloseable>().get();
        });

        assertThat(failure).isEmpty();
        assertThat(events).containsExactly("0 free");
        assertThat(starts.availablePermits()).isOne();
    }
}
