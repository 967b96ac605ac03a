package org.quorate.examples.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.examples.cli.StubbornJob.LIMIT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.ClusterKey;
import org.quorate.ClusterManager;
import org.quorate.StoreReplica;
import org.quorate.examples.LoopbackAddress;

/** Whatever happens to {@code quorate lock} and its agent, the job has ended when another node gets the lock. */
@Tag("long")
@Timeout(180)
@EnabledOnOs(OS.LINUX)
class LockFaultsTest {
    @TempDir
    Path temp;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void killProcesses() {
        processes.forEach(each -> each.destroyForcibly().onExit().join());
    }

    @ParameterizedTest(name = "client {0}, agent {1}, restart {2}")
    @CsvSource({
        "CONT,STOP,false",
        "CONT,KILL,false",
        "CONT,TERM,false",
        "KILL,STOP,false",
        "KILL,KILL,false",
        "STOP,TERM,false",
        "STOP,KILL,true"
    })
    void theJobEndsBeforeTheNextHolderStarts(String clientSignal, String agentSignal, boolean restart)
            throws Exception {
        Path conf = configure();
        StubbornJob job = new StubbornJob(temp);
        // A stopped client without an agent cannot end its job, so a restart has to be within the lease.
        String leaseTime = restart ? "60s" : "6s";
        Process agent = startAgent(conf, leaseTime);
        try (ClusterManager two = startNode(conf, 2);
                ClusterManager three = startNode(conf, 3)) {
            await().atMost(LIMIT)
                    .until(() -> three.store().status().join().replicas().stream()
                                    .filter(StoreReplica::isVoter)
                                    .count()
                            == 3);
            Process client = job.startUnderLock(temp.resolve("1"));
            processes.add(client);
            CompletableFuture<Boolean> overlaps = two.locks().acquire("job").thenApply(lease -> job.isRunning());
            await("renewals keep the job alive")
                    .during(Duration.ofSeconds(7))
                    .atMost(LIMIT)
                    .until(() -> job.isRunning() && !job.has("terminated") && !overlaps.isDone());

            signal(agent, agentSignal);
            signal(client, clientSignal);
            if (restart) startAgent(conf, leaseTime);

            assertThat(overlaps).succeedsWithin(LIMIT).isEqualTo(false);
            if (clientSignal.equals("CONT")) assertThat(job.has("terminated")).isTrue();
            if (clientSignal.equals("STOP")) signal(client, "CONT");
            assertThat(client.waitFor()).isEqualTo(clientSignal.equals("KILL") ? 137 : 75);
        }
    }

    private Path configure() throws IOException {
        ClusterKey.generate().write(temp.resolve("authkey"));
        String nodes = Stream.of(1, 2, 3)
                .map(id -> "node {\nnodeid: %d\nname: n%d\nring0_addr: %s\n}\n"
                        .formatted(id, id, LoopbackAddress.random()))
                .collect(Collectors.joining());
        return Files.writeString(temp.resolve("corosync.conf"), """
                totem {
                  version: 2
                  cluster_name: locks
                  token: 1000
                  token_coefficient: 0
                  crypto_cipher: aes256
                  crypto_hash: sha256
                  keyfile: %s/authkey
                }
                quorum {
                  provider: corosync_votequorum
                }
                nodelist {
                %s}
                """.formatted(temp, nodes));
    }

    private ClusterManager startNode(Path conf, int id) {
        return ClusterManager.builder()
                .config(conf)
                .nodeId(id)
                .dataDir(temp.resolve("" + id))
                .start();
    }

    private Process startAgent(Path conf, String leaseTime) throws IOException {
        Process agent = new ProcessBuilder(
                        "" + TestLauncher.write(temp.resolve("agent")),
                        "agent",
                        "--conf=" + conf,
                        "--node-id=1",
                        "--data-dir=" + temp.resolve("1"),
                        "--lease-time=" + leaseTime)
                .redirectErrorStream(true)
                .redirectOutput(temp.resolve("agent.log").toFile())
                .start();
        processes.add(agent);
        return agent;
    }

    private static void signal(Process process, String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }
}
