package org.quorate.qa.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.interop.Await;

/** The locks of a JVM and those of Proxmox's tools, which are directories in the mount, exclude each other. */
@RequiresPmxcfs
class LocksBesidePmxcfsTest {
    private static final Duration LIFETIME = Duration.ofMinutes(2);

    private ProxmoxCluster cluster;
    private Remote mount;
    private Remote jvm;

    @BeforeEach
    void start() {
        cluster = ProxmoxCluster.start(2);
        mount = cluster.mount(2);
        jvm = cluster.startJvm();
    }

    @AfterEach
    void stop() {
        if (cluster != null) cluster.close();
    }

    @Test
    void eachSideWaitsForTheOther() {
        jvm.run("lock-file ha/groups.cfg 0");
        assertThat(mount.ask("mkdir priv/lock/file-ha_groups_cfg")).contains("FileAlreadyExists");
        jvm.run("unlock ha/groups.cfg");
        mount.await("mkdir priv/lock/file-ha_groups_cfg", "done");

        assertThat(jvm.ask("lock-file ha/groups.cfg 1"))
                .startsWith("failed TIMEOUT")
                .contains("node 20 holds it");
        CompletableFuture<String> waiting = jvm.begin("lock-file ha/groups.cfg 60");
        mount.run("delete priv/lock/file-ha_groups_cfg");
        assertThat(waiting.join()).isEqualTo("done");
        assertThat(jvm.ask("valid ha/groups.cfg")).isEqualTo("true");

        mount.await("delete priv/lock/file-ha_groups_cfg", "done");
        jvm.await("valid ha/groups.cfg", "false");
        mount.run("mkdir priv/lock/file-ha_groups_cfg");
        jvm.run("unlock ha/groups.cfg");
        assertThat(cluster.awaitEqualTrees(jvm).entries())
                .as("the lock of the next holder stays")
                .anyMatch(each -> each.startsWith("priv/lock/file-ha_groups_cfg "));
    }

    @Test
    void aRenewedLockStaysAndThoseOfDeadHoldersExpireAfterTwoMinutes() {
        jvm.run("lock of-the-dead 0");
        jvm.kill();
        long start = System.nanoTime();
        jvm = cluster.startJvm();
        jvm.run("lock renewed 0");
        mount.run("mkdir priv/lock/theirs");
        long theirs = System.nanoTime();

        Await.holds(LIFETIME.minusNanos(System.nanoTime() - start).minusSeconds(10), "all are held", () -> "", () -> {
            return !takes("of-the-dead")
                    && !takes("renewed")
                    && jvm.ask("lock theirs 1").startsWith("failed TIMEOUT");
        });
        jvm.run("lock theirs 60");
        Duration expiry = Duration.ofNanos(System.nanoTime() - theirs);
        cluster.await("the lock of the dead JVM is free", () -> takes("of-the-dead"));
        Await.holds(Duration.ofSeconds(5), "the renewed lock is held", () -> "", () -> !takes("renewed"));

        System.out.println("a lock that was not renewed has expired after " + expiry.toMillis() + " ms");
        assertThat(expiry).isGreaterThan(LIFETIME.minusSeconds(1));
        assertThat(jvm.ask("valid renewed")).isEqualTo("true");
        cluster.awaitEqualTrees(jvm);
    }

    /** One try of Proxmox's tools: the time 0 asks for the expiry of a lock. */
    private boolean takes(String name) {
        assertThat(mount.ask("touch priv/lock/" + name + " 0")).startsWith("failed");
        return mount.ask("mkdir priv/lock/" + name).equals("done");
    }
}
