package org.quorate.examples.firewall;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.quorate.ClusterManager;
import org.quorate.Member;
import org.quorate.RequestGroup;
import org.quorate.SavedText;
import org.quorate.StoreEntry;
import org.quorate.Transaction;
import org.quorate.examples.Instance;

/** The same nftables rules on all hosts. New rules are a trial, which the kernel ends unless it is confirmed. */
public final class Firewall {
    private static final String TRIAL = "firewall/trial";
    private static final String RULES = "firewall/rules";
    private static final String REPORTS = "ephemeral/firewall/";
    private static final Duration TEST_TIME = Duration.ofSeconds(2);
    private static final Path PRIVATE = Path.of("data", ".firewall");
    private static final UnixDomainSocketAddress SOCKET = UnixDomainSocketAddress.of(PRIVATE.resolve("socket"));

    private final ClusterManager node;
    private final RequestGroup peers;
    private final Map<String, Long> tried = new HashMap<>();
    private Optional<String> passed = Optional.empty();
    private long looks;
    private String report = "no rules yet";

    private Firewall(ClusterManager node) {
        this.node = node;
        node.streams().serve("firewall", stream -> {});
        peers = node.joinRequestGroup("firewall", (requester, request) -> {
            if (requester.node().equals(node.self().id())) throw new IOException("only another node's call counts");
            node.streams().open(requester.node(), "firewall").join().close();
            return request;
        });
    }

    /** Takes {@code run} and the arguments of {@link Instance#start}, or a command for the running instance. */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length > 0 && args[0].equals("run")) run(Arrays.copyOfRange(args, 1, args.length));
        else if (args.length == 2 && args[0].equals("try")) tryFile(Path.of(args[1]));
        else ask(String.join(" ", args));
    }

    private static void tryFile(Path rules) {
        try {
            ask("try\n" + SavedText.read(rules));
        } catch (IOException unreadable) {
            System.out.println("refused: " + unreadable);
            System.exit(1);
        }
    }

    private static void ask(String command) throws IOException {
        if (!Files.exists(SOCKET.getPath())) throw new IOException("start 'Firewall run' in this directory first");
        try (SocketChannel instance = SocketChannel.open(SOCKET)) {
            instance.write(UTF_8.encode(command));
            String answer = read(instance.shutdownOutput());
            System.out.println(answer);
            if (answer.startsWith("refused")) System.exit(1);
        }
    }

    private static void run(String[] args) throws IOException, InterruptedException {
        Nftables.endTrial(); // that of a killed instance may keep this one from joining
        Firewall firewall = new Firewall(Instance.start("firewall", args));
        Files.setPosixFilePermissions(Files.createDirectories(PRIVATE), PosixFilePermissions.fromString("rwx------"));
        Files.deleteIfExists(SOCKET.getPath());
        var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(SOCKET);
        new Thread(() -> firewall.serve(server)).start();
        try (server) {
            for (; !firewall.node.whenClosed().isDone(); Thread.sleep(200)) firewall.follow(args[0]);
        } finally {
            firewall.node.close();
        }
    }

    private void follow(String name) throws IOException {
        if (++looks % 10 == 0 && !Nftables.exists()) { // as after 'nft flush ruleset'
            Nftables.endTrial();
            tried.remove(RULES);
        }
        for (String path : List.of(RULES, TRIAL)) {
            StoreEntry rules = node.store().get(path).orElse(null);
            if (rules == null || rules.version() == tried.getOrDefault(path, 0L) || isExpired(rules)) continue;
            boolean hasPassed = path.equals(RULES) && passed.equals(Optional.of(rules.text()));
            if (!hasPassed && !isReachable()) break; // a test would prove nothing now
            tried.put(path, rules.version());
            String result = hasPassed ? "passed" : test(rules.text());
            if (path.equals(RULES) && result.equals("passed")) Nftables.confirm(rules.text());
            report = "version " + rules.version() + " " + result;
            System.out.println(Instant.now() + " " + path + ": " + report);
        }
        if (!reportOf(name).equals(report)) node.store().put(REPORTS + name, report);
    }

    private String test(String rules) throws IOException {
        try {
            Nftables.beginTrial(rules);
        } catch (IOException invalid) {
            return "failed: " + invalid.getMessage();
        }
        passed = isReachable() ? Optional.of(rules) : Optional.empty();
        if (passed.isEmpty()) Nftables.endTrial();
        return passed.isPresent() ? "passed" : "failed: the rules cut this node off";
    }

    /** Only a new stream shows that new connections get in. */
    private boolean isReachable() {
        boolean isAlone = node.view().members().size() == 1;
        var latest = node.store().withTimeout(TEST_TIME).latest();
        var calls = latest.thenCombine(peers.requestAll(new byte[0], TEST_TIME), (store, all) -> all.replies());
        return calls.handle((made, failure) -> failure == null && (isAlone || !made.isEmpty()))
                .join();
    }

    private static boolean isExpired(StoreEntry rules) {
        return rules.path().equals(TRIAL) && Instant.now().isAfter(rules.time().plusSeconds(Nftables.TRIAL_SECONDS));
    }

    private String reportOf(String name) {
        return node.store().get(REPORTS + name).map(StoreEntry::text).orElse("no report");
    }

    private void serve(ServerSocketChannel server) {
        while (server.isOpen()) {
            try (SocketChannel client = server.accept()) {
                client.write(UTF_8.encode(answer(read(client))));
            } catch (IOException failure) {
                System.err.println("lost a command: " + failure);
            }
        }
    }

    private String answer(String command) {
        try {
            if (command.equals("confirm")) return confirm();
            if (command.equals("status")) return status();
            if (!command.startsWith("try\n")) return "refused: the commands are run, try FILE, confirm and status";
            String rules = command.substring("try\n".length());
            // refuses at once what every node would
            if (!Nftables.chain("candidate", rules).contains("add rule")) return "refused: the file has no rule";
            return "trying version " + node.store().put(TRIAL, rules).join().version();
        } catch (IOException | RuntimeException failure) {
            return "refused: " + failure.getMessage();
        }
    }

    private String confirm() {
        StoreEntry trial = node.store().latest().join().get(TRIAL).orElse(null);
        if (trial == null || isExpired(trial)) return "refused: no trial is running";
        for (Member each : node.view().members())
            if (!reportOf(each.name()).equals("version " + trial.version() + " passed"))
                return "refused: not all members have passed\n" + status();
        Transaction move = Transaction.begin().ifVersion(TRIAL, trial.version()).delete(TRIAL);
        var commit = node.store().commit(move.put(RULES, trial.value()));
        return "confirmed as version " + commit.join().version();
    }

    private String status() {
        StringJoiner lines = new StringJoiner("\n");
        for (StoreEntry each : node.store().list("firewall"))
            lines.add(each.name() + ": version " + each.version() + (isExpired(each) ? ", expired" : ""));
        for (Member each : node.view().members()) lines.add(each.name() + ": " + reportOf(each.name()));
        return lines.toString();
    }

    private static String read(SocketChannel channel) throws IOException {
        return new String(Channels.newInputStream(channel).readAllBytes(), UTF_8);
    }
}
