package org.quorate.qa.proxmox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.proxmox.ProxmoxFiles.MAX_FILE_BYTES;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Files and guests get from the real pmxcfs to a JVM, and back. */
@RequiresPmxcfs
class FilesBesidePmxcfsTest {
    private ProxmoxCluster cluster;
    private Remote mount;
    private Remote jvm;

    @BeforeEach
    void start() {
        cluster = ProxmoxCluster.start(2);
        mount = cluster.mount(1);
        jvm = cluster.startJvm();
    }

    @AfterEach
    void stop() {
        if (cluster != null) cluster.close();
    }

    @Test
    void filesOfEachSizeArriveBothWays() {
        for (int size : List.of(0, 1, 131_073, 1_000_000, 1_000_001, MAX_FILE_BYTES)) {
            for (int seed = 1; seed <= 2; seed++) { // a new file, then one that exists
                String digest = Listing.digest(Client.content(size, seed));
                mount.run("put theirs%d %d %d".formatted(size, size, seed));
                jvm.await("digest theirs" + size, digest);
                jvm.run("put ours%d %d %d".formatted(size, size, seed));
                mount.await("digest ours" + size, digest);
            }
        }
        jvm.run("put ours1000000 0 1", "put ours0 1000000 1");
        assertThat(mount.ask("put large " + (MAX_FILE_BYTES + 1) + " 1")).contains("File too large");
        assertThat(jvm.ask("put large " + (MAX_FILE_BYTES + 1) + " 1")).contains("IllegalArgumentException");
        Listing tree = cluster.awaitEqualTrees(jvm);
        assertThat(tree.entries()).noneMatch(each -> each.contains(".tmp."));

        jvm.run("close");
        assertThat(cluster.awaitEqualTrees(cluster.startJvm()))
                .as("after a transfer")
                .isEqualTo(tree);
    }

    @Test
    void theDaemonsNeverHaveAPartOfWhatIsPut() {
        for (int size : List.of(900_000, MAX_FILE_BYTES)) {
            String path = "whole" + size;
            List<String> digests =
                    List.of(Listing.digest(Client.content(size, 0)), Listing.digest(Client.content(size, 1)));
            jvm.run("put %s %d 0".formatted(path, size));
            cluster.awaitEqualTrees(jvm);
            for (int i = 1; i <= 30; i++) {
                var put = jvm.begin("put %s %d %d".formatted(path, size, i % 2));
                do {
                    assertThat(cluster.database(1).entries())
                            .filteredOn(each -> each.startsWith(path + " "))
                            .singleElement()
                            .matches(each -> digests.stream().anyMatch(each::endsWith));
                } while (!put.isDone());
                assertThat(put.join()).isEqualTo("done");
            }
        }
    }

    @Test
    void whatWouldHarmTheDaemonsIsRefused() {
        jvm.run("mkdir full/inner", "mkdir empty", "put file 1 1");
        Listing before = cluster.awaitEqualTrees(jvm);

        for (String each : List.of(
                "put corosync.conf 1 1",
                "delete corosync.conf",
                "move file corosync.conf",
                "mkdir priv/lock/mine",
                "move file file",
                "move empty empty/inner",
                "move full empty",
                "lock ha_manager_lock 0")) assertThat(jvm.ask(each)).as(each).startsWith("failed REFUSED");

        assertThat(cluster.awaitEqualTrees(jvm)).isEqualTo(before);
    }

    @Test
    void bothSidesKnowTheSameGuests() {
        jvm.run("mkdir nodes/pve1/qemu-server", "mkdir nodes/pve2/qemu-server", "mkdir nodes/pve2/lxc");
        jvm.run("put nodes/pve2/lxc/101.conf 10 1");
        cluster.awaitEqualTrees(jvm);
        mount.run("replace nodes/pve1/qemu-server/100.conf 10 1");
        jvm.await("guests", "id=100, kind=QEMU, node=pve1");

        assertThat(jvm.ask("put nodes/pve2/lxc/100.conf 1 1")).startsWith("failed CONFLICT");
        assertThat(mount.ask("put nodes/pve1/qemu-server/101.conf 1 1")).contains("FileAlreadyExists");
        jvm.run("move nodes/pve1/qemu-server/100.conf nodes/pve2/qemu-server/100.conf");

        cluster.awaitEqualTrees(jvm);
        assertThat(jvm.ask("guests")).contains("id=100, kind=QEMU, node=pve2", "id=101, kind=LXC, node=pve2");
        assertThat(cluster.read(1, ".vmlist"))
                .contains("\"100\": { \"node\": \"pve2\", \"type\": \"qemu\"")
                .contains("\"101\": { \"node\": \"pve2\", \"type\": \"lxc\"");
    }

    @Test
    void aTreeWhoseIndexExceedsOneMessageIsFollowed() {
        mount.run("fill many 27000 0");
        assertThat(cluster.awaitEqualTrees(jvm).entries()).hasSizeGreaterThan(27_000);
        long changes = cluster.memberChanges(1);

        cluster.stopPmxcfs(2);
        jvm.run("put between 10 1");
        cluster.startPmxcfs(2);
        jvm.run("put after 10 1");
        Listing tree = cluster.awaitEqualTrees(jvm);
        assertThat(cluster.memberChanges(1)).as("the JVM has stayed").isEqualTo(changes + 2);

        jvm.run("close");
        assertThat(cluster.awaitEqualTrees(cluster.startJvm())).isEqualTo(tree);
    }
}
