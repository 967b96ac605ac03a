package org.quorate.qa.proxmox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.qa.proxmox.ProxmoxCluster.JVM;
import static org.quorate.qa.proxmox.ProxmoxCluster.PATIENCE;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.quorate.interop.Await;

/** A JVM follows the {@code corosync.conf} that the real pmxcfs distributes, or stops. */
@RequiresPmxcfs
class ConfigBesidePmxcfsTest {
    private ProxmoxCluster cluster;
    private Remote jvm;

    @BeforeEach
    void start() {
        cluster = ProxmoxCluster.start(2);
        jvm = cluster.startJvm();
    }

    @AfterEach
    void stop() {
        if (cluster != null) cluster.close();
    }

    @Test
    void itFollowsWhenANodeIsAddedAndRemovedAndCanRestart() {
        cluster.addNode(3);
        jvm.await("online", "[pve1, pve2, pve3, jvm]");
        assertFollows();

        cluster.stopNode(3);
        cluster.changeConfig(old -> old.without(3));
        assertFollows();
        cluster.await("the JVM lists it no more", () -> !jvm.ask("nodes").contains("pve3"));

        jvm.run("close");
        jvm = cluster.startJvm();
        assertFollows();
    }

    @Test
    void itCatchesUpWithChangesWhileItWasOff() {
        jvm.run("close");
        cluster.changeConfig(CorosyncConf::next);
        cluster.changeConfig(CorosyncConf::next);

        jvm = cluster.startJvm();

        assertFollows();
        Await.holds(
                Duration.ofSeconds(25),
                "it runs",
                jvm.process()::tail,
                () -> jvm.ask("end").equals("runs"));
    }

    private void assertFollows() {
        jvm.await("config", Integer.toString(cluster.config().version()));
        assertThat(copy()).hasContent(cluster.config().text());
        jvm.await("put file 10 1", "done");
        cluster.awaitEqualTrees(jvm);
    }

    private Path copy() {
        return cluster.hosts().hostFolder(JVM).resolve("data/proxmox/corosync.conf");
    }

    @Test
    void itStopsIfItHasMissedTheAdditionOfANodeAndStartsWithTheNewFile() {
        jvm.run("close");
        cluster.addNode(3);
        Remote mount = cluster.mount(1);
        mount.await("put ready 10 1", "done"); // the daemons have been without quorum
        mount.run("start-writing written");

        jvm = cluster.client(JVM, NodeClient.class);
        String start = cluster.startNode(jvm);
        String end = start.equals("done") ? jvm.await("end", "failed") : start;

        assertThat(end).startsWith("failed CONFIG_VERSION_MISMATCH").contains("30", "/etc/corosync/corosync.conf");
        cluster.hosts().awaitQuorate(1, PATIENCE, 10, 20, 30);
        System.out.println("beside a JVM that lacks a node: " + mount.writes());
        mount.run("stop-writing");
        assertThat(cluster.startNode(cluster.client(JVM, NodeClient.class)))
                .startsWith("failed CONFIG_VERSION_MISMATCH");

        cluster.copyConfigTo(JVM);
        jvm = cluster.startJvm();
        assertFollows();
    }

    @Test
    void withAKeyThatWasReplacedItStaysAloneAndDisturbsNobody() {
        jvm.run("close");
        for (int host = 1; host <= 2; host++) {
            cluster.stopNode(host);
            cluster.in(host, "sh", "-c", "cd /etc/corosync && rm authkey && seq 1000 | head -c 256 >authkey")
                    .outputOrFail("a new key");
        }
        cluster.startNodes(1, 2);
        long changes = cluster.memberChanges(1);

        jvm = cluster.client(JVM, NodeClient.class);
        assertThat(cluster.startNode(jvm)).isEqualTo("done");

        Await.holds(
                Duration.ofSeconds(10),
                "alone",
                () -> "",
                () -> jvm.ask("status").contains("version=0"));
        assertThat(cluster.memberChanges(1)).isEqualTo(changes);
    }

    @Test
    void itStopsWhenItIsRemovedInTheStepsOfPvecm() {
        cluster.in(1, "corosync-cfgtool", "-k", "1000").outputOrFail("corosync-cfgtool");
        cluster.changeConfig(old -> old.without(JVM));

        assertRemoved();
    }

    @Test
    @EnabledIfSystemProperty(named = "pvecm", matches = ".+", disabledReason = "needs -Dpvecm=PROGRAM")
    void itFollowsAndIsRemovedByTheRealPvecm() {
        cluster.mount(1).run("mkdir priv", "mkdir priv/lock");
        cluster.in(1, "sh", "-c", "mkdir -p \"$(readlink -m /var/lock)\"")
                .outputOrFail("the directory of pvecm's lock");
        jvm.run("lock-file corosync.conf 10");
        assertThat(cluster.in(1, System.getProperty("pvecm"), "delnode", "jvm").output())
                .contains("got lock request timeout");
        jvm.run("unlock corosync.conf");

        cluster.addNode(3);
        cluster.stopNode(3);
        pvecm("delnode", "pve3");
        jvm.await("config", "3");
        assertThat(copy()).hasContent(cluster.read(1, "corosync.conf"));

        pvecm("delnode", "jvm");
        assertRemoved();
    }

    private void pvecm(String command, String node) {
        cluster.in(1, System.getProperty("pvecm"), command, node).outputOrFail("pvecm " + command);
    }

    private void assertRemoved() {
        System.out.println("the removed node: " + jvm.await("end", "failed"));
        cluster.hosts().awaitQuorate(1, PATIENCE, 10, 20);
        cluster.await(
                "the daemons list two nodes", () -> cluster.read(2, ".members").contains("\"nodes\": 2"));
        long changes = cluster.memberChanges(1);

        String again = cluster.startNode(cluster.client(JVM, NodeClient.class));
        System.out.println("its next start: " + again);
        Await.holds(Duration.ofSeconds(5), "it stays outside", () -> "", () -> cluster.memberChanges(1) == changes);
        cluster.mount(2).run("put afterwards 10 1");
    }
}
