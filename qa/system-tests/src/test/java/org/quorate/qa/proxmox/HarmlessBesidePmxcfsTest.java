package org.quorate.qa.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.quorate.interop.Await;

/** A JVM supplies no tree, takes no duty, keeps no daemon waiting, and attracts no guests. */
@RequiresPmxcfs
class HarmlessBesidePmxcfsTest {
    @Test
    void evenEmptyDaemonsLeadAJvmThatHasAllFiles() {
        try (ProxmoxCluster cluster = ProxmoxCluster.start(2)) {
            Remote jvm = cluster.startJvm();
            cluster.mount(1).run("fill old 20 100");
            Listing full = cluster.awaitEqualTrees(jvm);
            for (int host = 1; host <= 2; host++) {
                cluster.stopPmxcfs(host);
                cluster.deleteDatabase(host);
            }
            assertThat(jvm.listing("tree")).isEqualTo(full);

            cluster.startPmxcfs(1, 2);

            assertThat(cluster.awaitEqualTrees(jvm).entries())
                    .singleElement()
                    .asString()
                    .startsWith("corosync.conf ");
            assertThat(cluster.pmxcfs(1).lines()).noneMatch(line -> line.contains("leader is 1000/"));
        }
    }

    @Test
    void aJvmLeavesWhileItWouldHaveTheLowestId() {
        try (ProxmoxCluster cluster = ProxmoxCluster.start(2, 15)) {
            Remote jvm = cluster.startJvm();

            cluster.stopPmxcfs(1);
            jvm.await("status", "lowest id");
            long changes = cluster.memberChanges(2);
            cluster.await("it has tried again", () -> cluster.memberChanges(2) >= changes + 2);
            cluster.mount(2).run("put meanwhile 10 1");
            assertThat(jvm.ask("put refused 10 1")).startsWith("failed READ_ONLY");

            cluster.startPmxcfs(1);
            jvm.awaitCurrent();
            assertThat(cluster.awaitEqualTrees(jvm).entries()).anyMatch(each -> each.startsWith("meanwhile "));
        }
    }

    @Test
    void theDaemonsWriteWhileAListenerHangs() {
        try (ProxmoxCluster cluster = ProxmoxCluster.start(2)) {
            Remote jvm = cluster.startJvm();
            Remote mount = cluster.mount(1);
            mount.run("start-writing file");
            mount.writes();

            jvm.run("hang");
            cluster.stopPmxcfs(2); // the synchronisation that follows needs the state of each member
            jvm.await("status", "callbacks were held up");
            Remote.Writes writes = mount.writes();
            System.out.println("the longest write beside a listener that hangs: "
                    + writes.longest().toMillis() + " ms");
            assertThat(writes.failures()).isZero();
            cluster.startPmxcfs(2);

            jvm.run("return");
            jvm.awaitCurrent();
            mount.run("stop-writing");
            cluster.awaitEqualTrees(jvm);
        }
    }

    @Test
    void aJvmIsShownAsOfflineByDefault() {
        try (ProxmoxCluster cluster = ProxmoxCluster.start(2)) {
            Remote jvm = cluster.startJvm();

            assertThat(jvm.ask("online")).isEqualTo("[pve1, pve2, jvm]");
            Await.holds(Duration.ofSeconds(3), "offline", () -> "", () -> isShown(cluster, 0));
        }
    }

    @Test
    void withStatisticsItIsOnlineUntilThereAreServicesThatCouldMoveToIt() {
        try (ProxmoxCluster cluster = ProxmoxCluster.start(2)) {
            Remote jvm = cluster.startJvm("statistics");
            jvm.run("mkdir ha", "put ha/resources.cfg 0 1");
            cluster.await("online", () -> isShown(cluster, 1));

            cluster.mount(1).run("replace ha/resources.cfg 20 1");
            cluster.await("offline", () -> isShown(cluster, 0));
            assertThat(jvm.ask("status")).contains("isCurrent=true");

            cluster.mount(1).run("delete ha/resources.cfg");
            cluster.await("online again", () -> isShown(cluster, 1));
        }
    }

    private static boolean isShown(ProxmoxCluster cluster, int online) {
        return cluster.read(1, ".members").contains("\"jvm\": { \"id\": 1000, \"online\": " + online);
    }
}
