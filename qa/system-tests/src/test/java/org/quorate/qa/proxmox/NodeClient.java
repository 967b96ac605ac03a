package org.quorate.qa.proxmox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.ClusterException;
import org.quorate.Group;
import org.quorate.NodeId;
import org.quorate.StoreChange;
import org.quorate.StoreEntry;
import org.quorate.StoreSnapshot;
import org.quorate.proxmox.NodeInfo;
import org.quorate.proxmox.ProxmoxFiles;
import org.quorate.proxmox.ProxmoxLock;
import org.quorate.proxmox.ProxmoxNode;

/** An application with a {@link ProxmoxNode} that may write. */
final class NodeClient extends Client {
    private static final int STRAY_BYTE = 0xDC00;

    private final Map<String, ProxmoxLock> locks = new HashMap<>();
    private final CompletableFuture<Void> listenerMayReturn = new CompletableFuture<>();
    private final Map<String, StoreEntry> watched = new HashMap<>(); // guarded by this
    private long watchedVersion; // guarded by this
    private ProxmoxNode node;
    private ProxmoxFiles files;

    /** Takes the test's socket. */
    public static void main(String[] args) throws IOException {
        new NodeClient().serve(args[0]);
    }

    @Override
    Object answer(String command, List<String> arguments) throws Exception {
        String path = arguments.isEmpty() ? "" : text(arguments.get(0));
        switch (command) {
            case "start" -> start(Path.of(path), arguments.contains("statistics"));
            case "close" -> node.close();
            case "watch" -> files.watch("", this::note);
            case "put" -> files.put(path, content(arguments)).join();
            case "mkdir" -> files.createDirectory(path).join();
            case "delete" -> files.delete(path).join();
            case "move" -> files.move(path, text(arguments.get(1))).join();
            case "lock" -> locks.put(path, files.lock(path, seconds(arguments)).join());
            case "lock-file" ->
                locks.put(path, files.lockFile(path, seconds(arguments)).join());
            case "unlock" -> locks.remove(path).release().join();
            case "hang" -> hangInListener();
            case "return" -> listenerMayReturn.complete(null);
            case "speak" -> speak(Integer.parseInt(path));
            default -> {
                return look(command, path, arguments);
            }
        }
        return "done";
    }

    private Object look(String command, String path, List<String> arguments) throws Exception {
        return switch (command) {
            case "status" -> files.status();
            case "valid" -> locks.get(path).isValid();
            case "digest" -> Listing.digest(files.get(path).orElseThrow().value());
            case "tree" -> listing(files.snapshot());
            case "watched" -> watchedListing();
            case "guests" -> node.guests();
            case "nodes" -> node.nodes();
            case "online" ->
                node.nodes().stream()
                        .filter(NodeInfo::isOnline)
                        .map(NodeInfo::name)
                        .toList();
            case "config" -> node.cluster().status().join().configVersion();
            case "end" ->
                node.cluster().whenClosed().thenApply(closed -> "closed").getNow("runs");
            case "time" -> {
                byte[] kibibyte = content(1024, 1);
                yield median(arguments.get(1), () -> files.put(path, kibibyte).join());
            }
            default -> throw new AssertionError("unknown command " + command);
        };
    }

    @Override
    String describe(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof ClusterException known ? known.code() + " " + known.getMessage() : cause.toString();
    }

    private void start(Path host, boolean hasStatistics) {
        ProxmoxNode.Builder builder = ProxmoxNode.builder()
                .dataDir(host.resolve("data"))
                .config(host.resolve("corosync.conf"), host.resolve("authkey"))
                .allowWrites()
                .showSecrets();
        node = (hasStatistics ? builder.withStatistics() : builder).start();
        files = node.files();
    }

    private static Duration seconds(List<String> arguments) {
        return Duration.ofSeconds(Long.parseLong(arguments.get(1)));
    }

    private void hangInListener() {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        Group group = node.cluster().joinGroup("application", message -> {
            hangs.complete(null);
            listenerMayReturn.join();
        });
        var unused = group.trySend(new byte[1]);
        hangs.join();
    }

    /** Stands in for a later pmxcfs: joins its group, and sends a header with that version of the protocol. */
    private void speak(int version) {
        CompletableFuture<Void> delivered = new CompletableFuture<>();
        ByteBuffer header =
                ByteBuffer.allocate(32).order(ByteOrder.LITTLE_ENDIAN).putInt(4, version);
        try (Group group = node.cluster().joinGroup("pve_dcdb_v1\0", message -> {
            if (Arrays.equals(message.payload(), header.array())) delivered.complete(null);
        })) {
            var unused = group.trySend(header.array());
            delivered.join();
        }
    }

    private synchronized void note(StoreChange change) {
        for (StoreChange.Difference each : change.differences())
            watched.compute(each.path(), (path, before) -> each.after().orElse(null));
        watchedVersion = change.version();
    }

    private synchronized String watchedListing() {
        return listing(watchedVersion, watched.values().stream());
    }

    private static String listing(StoreSnapshot tree) {
        return listing(tree.version(), tree.walk(""));
    }

    private static String listing(long version, Stream<StoreEntry> entries) {
        return Stream.concat(Stream.of(Long.toString(version)), entries.map(NodeClient::line))
                .collect(Collectors.joining(";"));
    }

    private static String line(StoreEntry entry) {
        return String.join(
                " ",
                encoded(entry.path()),
                entry.isDirectory() ? "directory" : "file",
                Long.toString(entry.version()),
                entry.writer().map(NodeId::value).orElse(0).toString(),
                Long.toString(entry.time().getEpochSecond()),
                Listing.digest(entry.value()));
    }

    /** Follows what {@link ProxmoxFiles} says about names that are not UTF-8. */
    private static String text(String encoded) {
        ByteBuffer in = ByteBuffer.wrap(Listing.decode(encoded));
        CharBuffer out = CharBuffer.allocate(in.remaining());
        CharsetDecoder decoder = UTF_8.newDecoder();
        while (decoder.decode(in, out, true).isError()) out.put((char) (STRAY_BYTE + Byte.toUnsignedInt(in.get())));
        return out.flip().toString();
    }

    private static String encoded(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int point : text.codePoints().toArray()) {
            if ((point & ~0xFF) == STRAY_BYTE) bytes.write(point - STRAY_BYTE);
            else bytes.writeBytes(Character.toString(point).getBytes(UTF_8));
        }
        return Listing.encode(bytes.toByteArray());
    }
}
