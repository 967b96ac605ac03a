package org.quorate.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.core.config.CorosyncConf;
import org.quorate.core.config.LocalHost;
import org.quorate.core.config.Problem;
import org.quorate.core.files.Disk;
import org.quorate.core.files.HostDisk;
import org.quorate.core.files.NodeDirectories;
import org.quorate.core.files.Roster;
import org.quorate.core.files.StoredConfig;
import org.quorate.core.join.auth.PasswordFile;
import org.quorate.core.join.auth.TokenFile;
import org.quorate.core.join.server.Admission;
import org.quorate.core.join.server.JoinLimits;
import org.quorate.core.join.server.JoinMember;
import org.quorate.core.join.server.JoinServer;
import org.quorate.core.join.wire.Applicant;
import org.quorate.core.reconfig.ChangeFiles;
import org.quorate.core.system.SystemHost;

/** What a node puts into its folder when the others have changed something while it was away. */
@Timeout(60)
class ConfigCatchUpTest {
    private static final String CONF = """
            totem {
              version: 2
              cluster_name: orchard
              config_version: VERSION
              secauth: on
              keyfile: ring.key
            }
            nodelist {
              node {
                name: apple
                nodeid: 1
                ring0_addr: APPLE
              }
              node {
                name: pear
                nodeid: 2
                ring0_addr: 127.0.0.2
              }
            }
            quorum {
              provider: corosync_votequorum
            }
            """;

    @TempDir
    private Path top;

    private final TreeMap<Integer, Roster.Entry> entries = new TreeMap<>();
    private Path apple;
    private Path pear;

    @BeforeEach
    void createDirectories() throws IOException {
        apple = top.resolve("apple");
        pear = top.resolve("pear");
        NodeDirectories folders = new NodeDirectories();
        for (Path folder : List.of(apple, pear)) {
            Files.createDirectory(folder);
            String name = folder.getFileName().toString();
            String pem = folders.make(folder, name, "");
            Files.move(folder.resolve("authkey"), folder.resolve("ring.key"));
            entries.put(entries.size() + 1, Roster.Entry.of(name, pem));
        }
    }

    /** Writes the configuration and the roster that goes with it, as a change does. */
    private void write(Path folder, int version, String addressOfApple) throws IOException {
        String text = CONF.replace("VERSION", Integer.toString(version)).replace("APPLE", addressOfApple);
        Files.writeString(folder.resolve("corosync.conf"), text);
        Roster roster = new Roster(1, "", version, entries, new TreeSet<>(), List.of(), Optional.empty())
                .next(CorosyncConf.parse(text, "test").toClusterConfig(), text);
        Files.write(folder.resolve("roster.json"), roster.text());
    }

    @Test
    void keyConfigurationAndRosterAreReplacedWhereTheyBelong() throws IOException {
        write(apple, 5, "127.0.0.1");
        write(pear, 3, "127.0.0.1");
        byte[] key = new byte[256];
        key[0] = 7;
        Files.delete(apple.resolve("ring.key"));
        Files.write(apple.resolve("ring.key"), key);
        Files.setPosixFilePermissions(apple.resolve("ring.key"), PosixFilePermissions.fromString("r--------"));
        try (JoinServer server = serve(new Stored(apple))) {
            ConfigCatchUp renewal = new ConfigCatchUp(
                    pear, new SystemHost(), Clock.systemUTC(), server.address().getPort());
            assertThat(renewal.renew()).isTrue();
            for (String name : List.of("corosync.conf", "roster.json", "ring.key"))
                assertThat(pear.resolve(name)).as(name).hasSameBinaryContentAs(apple.resolve(name));
            assertThat(pear.resolve("authkey")).doesNotExist();
            assertThat(renewal.renew()).as("nothing is new any more").isFalse();
        }
    }

    @Test
    void aNameThatIsLookedUpForLongDoesNotHoldUpTheStart() throws IOException {
        write(pear, 3, "apple.garden.example");
        CountDownLatch over = new CountDownLatch(1);
        LocalHost host = new SystemHost();
        LocalHost slow = new LocalHost() {
            @Override
            public String hostName() {
                return host.hostName();
            }

            @Override
            public List<InetAddress> addresses() {
                return host.addresses();
            }

            @Override
            public String nameOf(InetAddress address) {
                return host.nameOf(address);
            }

            @Override
            public List<InetAddress> resolve(String name) {
                try {
                    over.await();
                } catch (InterruptedException end) {
                    Thread.currentThread().interrupt();
                }
                return List.of();
            }
        };
        long begin = System.nanoTime();
        assertThat(new ConfigCatchUp(pear, slow, Clock.systemUTC(), 5404).renew())
                .isFalse();
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(30));
        over.countDown();
    }

    private JoinServer serve(Stored cluster) throws IOException {
        SecureRandom random = new SecureRandom();
        Disk disk = HostDisk.of(apple);
        JoinMember member = new JoinMember(
                apple,
                new SystemHost(),
                cluster,
                Optional.empty(),
                new PasswordFile(apple, disk, random),
                new TokenFile(apple, disk, Clock.systemUTC(), random),
                disk,
                Clock.systemUTC(),
                random);
        return JoinServer.start(
                member, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), JoinLimits.USUAL, task -> {
                    Thread thread = new Thread(task, "member");
                    thread.setDaemon(true);
                    return thread;
                });
    }

    /** A member that answers by what is in its folder. */
    private record Stored(Path folder) implements Admission {
        @Override
        public StoredConfig config() {
            return configWithKey().config();
        }

        @Override
        public StoredConfig.WithKey configWithKey() {
            try {
                return new ChangeFiles(folder, HostDisk.of(folder), Clock.systemUTC()).readWithKey();
            } catch (IOException unreadable) {
                throw new AssertionError(unreadable);
            }
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public List<Problem> check(Applicant request) {
            throw new AssertionError("nobody joins");
        }

        @Override
        public Outcome admit(Applicant request, X509Certificate certificate) {
            throw new AssertionError("nobody joins");
        }

        @Override
        public void withdraw(String fingerprint) {
            throw new AssertionError("nobody joins");
        }
    }
}
