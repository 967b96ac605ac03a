package org.quorate.core.formation;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.quorate.core.formation.engine.FormationEngine;
import org.quorate.core.formation.engine.FormationInput;
import org.quorate.core.formation.engine.ReplicaSettings;
import org.quorate.core.formation.engine.Task;

class FormationLoopTest {
    @Test
    void aTaskThatGetsNoThreadFailsAlone() throws InterruptedException {
        InetSocketAddress own = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5404);
        FormationLoop loop = new FormationLoop(new FormationEngine(
                new ReplicaSettings("app-0", 3, false, false, Duration.ofMinutes(5), Duration.ZERO, own, own, "data")));
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        try {
            for (int i = 0; i <= FormationLoop.MAX_THREADS; i++)
                loop.begin(
                        () -> {
                            new CountDownLatch(1).await();
                            return new FormationInput.Done(Task.PUT);
                        },
                        failure -> {
                            failures.add(failure);
                            return new FormationInput.Failed(Task.PUT, "failed");
                        });

            assertThat(failures).singleElement().isInstanceOf(RejectedExecutionException.class);
        } finally {
            loop.endTasks();
        }
    }
}
