package org.quorate.proxmox;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterKey;
import org.quorate.ClusterManager;
import org.quorate.JoinInfo;
import org.quorate.JoinRequest;
import org.quorate.core.pki.CertificateAuthority;
import org.quorate.core.pki.Fingerprint;
import org.quorate.core.pki.Identity;
import org.quorate.proxmox.pmxcfs.FakePmxcfs;
import org.quorate.testkit.Json;
import org.quorate.testkit.LoopbackAddress;

/**
 * The node hp1 of Proxmox VE on loopback: an HTTPS server with the answers that pve-cluster 9.1.6 gave, in which the node
 * list is the present one, and on request a {@link FakePmxcfs}. It has two votes, so it keeps its quorum. Thread-safe.
 */
public final class FakeProxmox implements AutoCloseable {
    public static final String PASSWORD = "right &=+%\u00e4";
    static final String ADD = "POST cluster/config/nodes/jvm";
    static final String REMOVE = "DELETE cluster/config/nodes/jvm";

    private static final List<String> RECORDED =
            resource("join-api.jsonl").lines().toList();
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Identity IDENTITY =
            CertificateAuthority.selfSigned(CertificateAuthority.newKey(RANDOM), Instant.EPOCH, RANDOM);

    static {
        System.setProperty("sun.net.httpserver.nodelay", "true"); // otherwise each answer takes 40 ms
    }

    /** With status 0, the server hangs up instead; with status 1, it sends a part and then nothing. */
    record Reply(int status, String body) {}

    /** Replaces an answer. The server acts on the request only if this asks for the usual one. */
    interface Fault {
        Reply reply(Supplier<Reply> usual) throws InterruptedException;
    }

    final Map<String, Fault> faults = new ConcurrentHashMap<>();
    final List<String> requests = new CopyOnWriteArrayList<>();
    final List<ListedNode> listed = new CopyOnWriteArrayList<>();

    private final Path directory;
    private final String address = LoopbackAddress.random();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpsServer server;
    private int version = 2;
    private @Nullable ClusterManager node;
    private @Nullable FakePmxcfs files;

    public FakeProxmox(Path directory) throws IOException, GeneralSecurityException {
        this.directory = Files.createDirectories(directory);
        listed.add(new ListedNode("hp1", 1, 2, new TreeMap<>(Map.of(0, address))));
        ClusterKey.of(key()).write(keyFile());
        Files.writeString(confFile(), conf());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {IDENTITY}, null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getByName(address), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    /** Returns the file system, and starts its node at the first call. */
    public synchronized FakePmxcfs files() {
        if (files != null) return files;
        node = ClusterManager.builder()
                .dataDir(directory.resolve("data"))
                .followConfig(confFile(), keyFile())
                .nodeId(1)
                .start();
        node.whenQuorate().join();
        files = new FakePmxcfs(node);
        files.put("pve-root-ca.pem", "the authority");
        files.put("corosync.conf", conf());
        return files;
    }

    /** Lists a node as {@code pvecm addnode} does. */
    public void addNode(String name, int id, String link0) {
        listed.add(new ListedNode(name, id, 1, new TreeMap<>(Map.of(0, link0))));
        rollOut();
    }

    public Path confFile() {
        return directory.resolve("corosync.conf");
    }

    public Path keyFile() {
        return directory.resolve("authkey");
    }

    public int port() {
        return server.getAddress().getPort();
    }

    public JoinInfo info() {
        return new JoinInfo(
                address,
                Fingerprint.of(IDENTITY.certificate()),
                Optional.empty(),
                new TreeMap<>(Map.of(0, address)),
                new TreeMap<>(Map.of("cluster_name", "prod-central")),
                new TreeMap<>());
    }

    public JoinRequest request() {
        return JoinRequest.of(info()).port(port()).password(PASSWORD.toCharArray());
    }

    public List<String> names() {
        return listed.stream().map(ListedNode::name).toList();
    }

    static byte[] key() {
        return HexFormat.of().parseHex(resource("authkey.hex").strip());
    }

    /** Returns the answer in a line of the recording, from 1. */
    static Reply recorded(int line) {
        String text = RECORDED.get(line - 1);
        return new Reply(
                Json.parse(text).get("status").integer(),
                text.substring(text.indexOf("\"body\": ") + 8, text.length() - 1));
    }

    private static String resource(String name) {
        try (InputStream in = FakeProxmox.class.getResourceAsStream("/proxmox/" + name)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        String request = exchange.getRequestMethod() + " "
                + exchange.getRequestURI().getPath().replaceFirst("^/api2/json/", "");
        requests.add(request);
        Map<String, String> form = new TreeMap<>();
        for (String field : new String(exchange.getRequestBody().readAllBytes(), UTF_8).split("&"))
            if (!field.isEmpty()) form.put(field.split("=")[0], URLDecoder.decode(field.split("=")[1], UTF_8));
        try {
            Reply reply = faults.getOrDefault(request, Supplier::get).reply(() -> usual(request, form, exchange));
            if (reply.status == 0) throw new IOException("hanging up");
            byte[] body = reply.body.getBytes(UTF_8);
            if (reply.status == 307) exchange.getResponseHeaders().add("Location", "/api2/json/elsewhere");
            exchange.sendResponseHeaders(reply.status == 1 ? 200 : reply.status, 0);
            exchange.getResponseBody().write(body);
            exchange.getResponseBody().flush();
            if (reply.status != 1) exchange.close();
        } catch (InterruptedException closing) {
            exchange.close();
        }
    }

    private Reply usual(String request, Map<String, String> form, HttpExchange exchange) {
        if (request.equals("POST access/ticket"))
            return recorded(form.equals(Map.of("username", "root@pam", "password", PASSWORD)) ? 2 : 1);
        Json login = Json.parse(recorded(2).body).get("data");
        if (!("PVEAuthCookie=" + login.get("ticket").text())
                        .equals(exchange.getRequestHeaders().getFirst("Cookie"))
                || !login.get("CSRFPreventionToken")
                        .text()
                        .equals(exchange.getRequestHeaders().getFirst("CSRFPreventionToken"))) return recorded(1);
        String name = request.replaceFirst(".*/", "");
        return switch (request.replaceFirst("/nodes/.*", "/nodes/NAME")) {
            case "GET cluster/config/apiversion" -> recorded(3);
            case "GET cluster/config/join" -> recorded(4);
            case "GET cluster/config/nodes" -> new Reply(200, "{\"data\":" + nodes() + "}");
            case "GET cluster/config/qdevice" -> new Reply(200, "{\"data\":{}}");
            case "GET cluster/status" -> new Reply(200, "{\"data\":" + states() + "}");
            case "POST cluster/config/nodes/NAME" -> add(name, form);
            case "DELETE cluster/config/nodes/NAME" -> {
                listed.removeIf(each -> each.name().equals(name));
                rollOut();
                yield new Reply(200, "{\"data\":null}");
            }
            default -> new Reply(501, "{\"data\":null}");
        };
    }

    private Reply add(String name, Map<String, String> form) {
        if (names().contains(name)) return recorded(8);
        if (!form.containsKey("link0") || !"1".equals(form.get("apiversion"))) return recorded(5);
        addNode(name, Integer.parseInt(form.get("nodeid")), form.get("link0"));
        String answer = recorded(7).body;
        return new Reply(
                200,
                answer.substring(0, answer.indexOf("\"corosync_conf\"")) + "\"corosync_conf\": \""
                        + conf().replace("\n", "\\n") + "\"}}");
    }

    /** A JVM is offline, whether it runs or not. */
    private List<String> states() {
        return listed.stream()
                .map(each -> "{\"type\":\"node\",\"name\":\"%s\",\"online\":%d}"
                        .formatted(each.name(), each.id() < 1000 ? 1 : 0))
                .toList();
    }

    private List<String> nodes() {
        List<String> all = new ArrayList<>();
        for (ListedNode each : listed)
            all.add(
                    "{\"node\":\"%1$s\",\"name\":\"%1$s\",\"nodeid\":\"%2$s\",\"quorum_votes\":\"%3$s\",\"ring0_addr\":\"%4$s\"}"
                            .formatted(
                                    each.name(),
                                    each.id(),
                                    each.votes(),
                                    each.links().get(0)));
        return all;
    }

    private synchronized void rollOut() {
        version++;
        try {
            Files.writeString(confFile(), conf());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        if (node == null) return;
        files.put("corosync.conf", conf());
        node.admin().reloadHere().join();
    }

    private synchronized String conf() {
        return "nodelist {\n"
                + listed.stream()
                        .map(each ->
                                "  node {\n    name: %s\n    nodeid: %s\n    quorum_votes: %s\n    ring0_addr: %s\n  }\n"
                                        .formatted(
                                                each.name(),
                                                each.id(),
                                                each.votes(),
                                                each.links().get(0)))
                        .collect(Collectors.joining())
                + "}\nquorum {\n  provider: corosync_votequorum\n}\ntotem {\n  cluster_name: prod-central\n"
                + "  config_version: " + version + "\n  interface {\n    linknumber: 0\n  }\n  ip_version: ipv4-6\n"
                + "  link_mode: passive\n  secauth: on\n  token_coefficient: 125\n  version: 2\n}\n";
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
        synchronized (this) {
            if (node != null) node.close();
        }
    }
}
