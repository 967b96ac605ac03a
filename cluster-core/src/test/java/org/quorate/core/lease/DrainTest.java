package org.quorate.core.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.core.lease.MovingLab.PATIENT;
import static org.quorate.core.lease.MovingLab.until;

import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ClusterManager;
import org.quorate.Formation;
import org.quorate.SingletonService;
import org.quorate.testing.TestCluster;
import org.quorate.testkit.LoopbackAddress;

/** Closing and draining do not wait for what cannot happen. */
@Timeout(120)
class DrainTest {
    /** A needless wait on these nodes takes longer than {@link #within} allows. */
    private static TestCluster patient(int nodes) {
        return TestCluster.start(
                nodes,
                (number, builder) -> builder.leaseTime(Duration.ofMinutes(10)).drainTime(Duration.ofSeconds(90)));
    }

    private static <T> T within(CompletableFuture<T> end) throws Exception {
        return end.get(30, TimeUnit.SECONDS);
    }

    private static void loseQuorum(TestCluster cluster) {
        cluster.node(2).close();
        until(() -> !cluster.node(1).isQuorate());
    }

    @Test
    void closeDoesNotWaitForQuorum() throws Exception {
        try (TestCluster cluster = patient(2);
                MovingLab lab = new MovingLab(cluster, PATIENT)) {
            loseQuorum(cluster);

            within(CompletableFuture.runAsync(cluster.node(1)::close));

            assertThat(lab.task(1).calls).containsExactly("close");
        }
    }

    @Test
    void drainWithoutQuorumEndsWhenTheServiceHasStopped() throws Exception {
        try (TestCluster cluster = patient(2);
                MovingLab lab = new MovingLab(cluster, PATIENT)) {
            loseQuorum(cluster);

            assertThat(within(cluster.node(1).drain(Duration.ZERO))).containsExactly(lab.name);
        }
    }

    @Test
    void aServiceThatClosesItsNodeDoesNotWaitForItself() throws Exception {
        try (TestCluster cluster = patient(1);
                MovingLab lab = new MovingLab(cluster, PATIENT)) {
            CompletableFuture<Void> closed = new CompletableFuture<>();
            lab.task(1).on("close", () -> {
                cluster.node(1).close();
                closed.complete(null);
            });

            lab.offers.get(0).close();

            within(closed);
        }
    }

    @Test
    void theLastNodeDoesNotWaitForAWritableStore() throws Exception {
        try (TestCluster cluster = patient(2);
                MovingLab lab = new MovingLab(cluster, PATIENT)) {
            cluster.partition(1);
            until(() -> !cluster.node(1).isQuorate());
            cluster.node(1).quorumOverrides().setExpectedVotes(1).get();
            until(cluster.node(1)::isQuorate);

            within(CompletableFuture.runAsync(cluster.node(1)::close));

            assertThat(lab.task(1).calls).containsExactly("close");
        }
    }

    /** A replica closes in two steps, and the second one runs on another thread. */
    @Test
    @SuppressWarnings("try") // the service closes the node
    void aReplicaDrainsOnlyOnce(@TempDir Path directory) throws Exception {
        String address = LoopbackAddress.random();
        try (ClusterManager node = ClusterManager.builder()
                .dataDir(directory.resolve("app"))
                .nodeName("app")
                .joinAddress(address, 5404)
                .formation(Formation.of("orders")
                        .seeds(address)
                        .size(1)
                        .secret(UUID.randomUUID().toString().toCharArray()))
                .drainTime(Duration.ofSeconds(90))
                .start()) {
            CountingTask task = new CountingTask();
            CompletableFuture<Void> closed = new CompletableFuture<>();
            task.on("close", () -> {
                node.close();
                closed.complete(null);
            });

            SingletonService offer = node.singleton("counter", task);
            until(task::answers);

            offer.close();

            within(closed);
        }
    }
}
