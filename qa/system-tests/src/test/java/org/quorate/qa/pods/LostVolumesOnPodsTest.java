package org.quorate.qa.pods;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.core.config.FormationPhase.EMPTY;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cli.Main;
import org.quorate.interop.Await;

/** A cluster loses most of its volumes: it waits for its operator, or starts over if it is disposable. */
@RequiresPods
@Tag("long")
class LostVolumesOnPodsTest {
    @TempDir
    Path folder;

    @Test
    void twoEmptyReplicasWaitUntilTheOperatorLetsTheThirdContinue() throws IOException {
        Manifest manifest = Manifest.statefulSet();
        String[] all = manifest.podNames().toArray(String[]::new);
        try (Replicas replicas = Replicas.open(manifest, folder)) {
            Pods pods = replicas.pods();
            replicas.start(all);
            replicas.awaitCluster(all);
            replicas.put(all[2], "limit", "500");

            pods.split(all[2]);
            pods.hide(all[2]);
            replicas.lose(all[0], all[1]);
            replicas.start(all[0], all[1]);
            replicas.awaitWaiting(all[0], "found 2 of 3");
            Await.holds(
                    Duration.ofSeconds(15),
                    "no second cluster",
                    pods::report,
                    () -> replicas.phase(all[0]) == EMPTY && replicas.phase(all[1]) == EMPTY);

            pods.heal();
            pods.publish(all[2], pods.address(all[2]));
            replicas.awaitWaiting(all[0], all[2], "read-only", "'quorate expected 1'", "'quorate store continue'");
            replicas.awaitWaiting(all[2]);
            run(replicas, all[2], "expected", "1");
            run(replicas, all[2], "store", "continue");
            System.out.println("whole again after " + replicas.awaitCluster(all));
            for (String name : all) assertThat(replicas.get(name, "limit")).isEqualTo("500");
            for (String name : all) assertThat(replicas.storeId(name)).isEqualTo(replicas.storeId(all[2]));
        }
    }

    @Test
    void disposableReplicasStartOverAfterALossButNotAfterAPartition() throws IOException {
        Manifest manifest = Manifest.deployment();
        List<String> first = manifest.podNames();
        try (Workloads cluster = new Workloads(manifest, folder)) {
            cluster.start(first);
            cluster.awaitOnly(first);
            cluster.pods.split(first.get(0));
            cluster.pods.split(first.get(1));
            cluster.await(first, "cut off", state -> !state.isTrue("ready"));
            // Longer than a replica waits before it starts over.
            Await.pass(Duration.ofSeconds(70));
            cluster.pods.heal();
            cluster.awaitOnly(first);
            cluster.check(first);

            cluster.pods.kill(first.get(0), first.get(1));
            List<String> second = List.of(first.get(2), manifest.podName(3), manifest.podName(4));
            cluster.start(second.subList(1, 3));
            System.out.println("started over after " + cluster.awaitOnly(second));
            cluster.awaitWrites(second);
            History history = cluster.history();
            assertThat(history.stores()).hasSize(2);
            history.checkLeases();
            assertThat(cluster.pods.process(first.get(2)).lines())
                    .anyMatch(line -> line.startsWith("starting again") && line.contains("the cluster is lost"));
            assertThat(cluster.dataDir(first.get(2)).resolve("backup")).isNotEmptyDirectory();
        }
    }

    private static void run(Replicas replicas, String name, String... words) {
        List<String> command = Pods.java(Main.class, List.of(words));
        command.add("--data-dir=" + replicas.manifest().option("--data-dir"));
        replicas.pods().in(name, command).outputOrFail(String.join(" ", words));
    }
}
