package org.quorate.qa.proxmox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.qa.proxmox.ProxmoxCluster.JVM;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.interop.Await;

/** What happens to the files when real daemons, the network or the JVM fail. */
@RequiresPmxcfs
class FailuresBesidePmxcfsTest {
    private ProxmoxCluster cluster;
    private Remote jvm;

    @BeforeEach
    void start() {
        cluster = ProxmoxCluster.start(2);
        jvm = cluster.startJvm();
        jvm.run("put file 10 1");
    }

    @AfterEach
    void stop() {
        if (cluster != null) cluster.close();
    }

    @Test
    void withoutADaemonTheLastTreeStaysReadable() {
        Listing last = cluster.awaitEqualTrees(jvm);

        cluster.stopPmxcfs(1);
        cluster.stopPmxcfs(2);

        assertReadOnly(last, "no pmxcfs is in the group");
        cluster.startPmxcfs(1, 2);
        assertWritableAgain();
    }

    @Test
    void withoutQuorumTheLastTreeStaysReadable() {
        cluster.addNode(3);
        Listing last = cluster.awaitEqualTrees(jvm);

        cluster.stopNode(2);
        cluster.stopNode(3);

        assertReadOnly(last, "no quorum");
        cluster.startNodes(2);
        assertWritableAgain();
    }

    private void assertReadOnly(Listing last, String why) {
        assertThat(jvm.await("status", why)).contains("isCurrent=false, isWritable=false");
        assertThat(jvm.ask("put file 10 2")).startsWith("failed READ_ONLY");
        assertThat(jvm.listing("tree")).isEqualTo(last);
    }

    private void assertWritableAgain() {
        jvm.awaitCurrent();
        jvm.run("put file 10 3");
        cluster.awaitEqualTrees(jvm);
    }

    @Test
    void eachWriteDuringChangesOfTheMembersIsAppliedOnce() {
        long before = cluster.awaitEqualTrees(jvm).version();
        CompletableFuture<Void> restarts = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 10; i++) {
                cluster.stopPmxcfs(1 + i % 2);
                cluster.startPmxcfs(1 + i % 2);
            }
        });
        int writes = 0;
        while (!restarts.isDone()) jvm.run("put file 10 " + writes++);
        restarts.join();

        assertThat(cluster.awaitEqualTrees(jvm).version()).isEqualTo(before + writes);
    }

    @Test
    void aWriteOfAJvmThatIsBeingCutOffHasAnUnknownOutcome() {
        cluster.awaitEqualTrees(jvm);
        cluster.hosts().isolate(JVM);

        assertThat(jvm.ask("put file 10 2")).startsWith("failed OUTCOME_UNKNOWN");

        cluster.mount(1).run("put meanwhile 10 1");
        cluster.hosts().heal(JVM);
        jvm.awaitCurrent();
        cluster.awaitEqualTrees(jvm);
        assertThat(jvm.ask("digest file")).isEqualTo(Listing.digest(Client.content(10, 1)));
    }

    @Test
    void theDaemonsWriteOnWhenTheJvmIsFrozenOrKilled() {
        Remote mount = cluster.mount(1);
        mount.run("start-writing written");

        jvm.process().signal("STOP");
        cluster.hosts().awaitQuorate(1, ProxmoxCluster.PATIENCE, 10, 20);
        assertThat(mount.writes().failures()).isZero();
        jvm.process().signal("CONT");
        jvm.await("put file 10 2", "done");

        jvm.kill();
        cluster.hosts().awaitQuorate(1, ProxmoxCluster.PATIENCE, 10, 20);
        assertThat(mount.writes().failures()).isZero();
        mount.run("stop-writing");
        cluster.awaitEqualTrees(cluster.startJvm());
    }

    @Test
    void anOlderTreeGoesOnWithTheVoteOfTheJvmWhichWarns() {
        jvm.run("watch");
        long older = cluster.awaitEqualTrees(jvm).version();
        cluster.stopNode(1);
        cluster.mount(2).run("fill of-pve2 5 10");
        Listing newer = cluster.awaitEqualTrees(jvm);
        cluster.stopNode(2);

        cluster.startNodes(1);
        Listing back = cluster.awaitEqualTrees(jvm);
        assertThat(back.version()).isEqualTo(older);
        cluster.await("the watch has gone back", () -> back.equals(jvm.listing("watched")));
        cluster.await(
                "a warning",
                () -> jvm.process().lines().stream()
                        .anyMatch(line -> line.contains("WARN")
                                && line.contains("version " + older + " ")
                                && line.contains("version " + newer.version() + ";")));

        cluster.mount(1).run("put lost 10 1");
        cluster.startNodes(2);
        assertThat(cluster.awaitEqualTrees(jvm)).isEqualTo(newer);
    }

    @Test
    void afterAHigherVersionOfTheProtocolTheJvmStaysOutside() {
        Listing last = cluster.awaitEqualTrees(jvm);

        jvm.run("speak 2");

        assertReadOnly(last, "for good");
        for (int host = 1; host <= 2; host++) cluster.stopPmxcfs(host); // they have left, too
        cluster.startPmxcfs(1, 2);
        Await.holds(
                Duration.ofSeconds(7),
                "outside",
                () -> "",
                () -> jvm.ask("status").contains("speaks version 2"));
    }
}
