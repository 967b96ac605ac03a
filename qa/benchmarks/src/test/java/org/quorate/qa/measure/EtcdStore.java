package org.quorate.qa.measure;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorate.interop.Await;
import org.quorate.testkit.FreePort;

/** Three processes of etcd and a client of its gRPC interface, one connection for each node. Not encrypted. */
final class EtcdStore implements StoreSide, LockSide {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final MethodDescriptor<byte[], byte[]> PUT = method("etcdserverpb.KV/Put");
    private static final MethodDescriptor<byte[], byte[]> GRANT = method("etcdserverpb.Lease/LeaseGrant");
    private static final MethodDescriptor<byte[], byte[]> LOCK = method("v3lockpb.Lock/Lock");
    private static final MethodDescriptor<byte[], byte[]> UNLOCK = method("v3lockpb.Lock/Unlock");
    private static final int LEASE_SECONDS = 3600;

    private final List<Process> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final AtomicInteger leases = new AtomicInteger();
    private final String endpoints;
    private final int leader;

    /** Passes messages on as they are. */
    private static final class Bytes implements Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    EtcdStore(Path directory) throws IOException {
        List<String> clients = new ArrayList<>();
        List<String> peers = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            clients.add("http://127.0.0.1:" + FreePort.tcp());
            peers.add("http://127.0.0.1:" + FreePort.tcp());
        }
        String cluster = IntStream.range(0, NODES)
                .mapToObj(node -> "n" + node + "=" + peers.get(node))
                .collect(Collectors.joining(","));
        for (int node = 0; node < NODES; node++) {
            Path data = directory.resolve("etcd-" + node);
            processes.add(new ProcessBuilder(
                            "etcd",
                            "--name=n" + node,
                            "--data-dir=" + data,
                            "--listen-client-urls=" + clients.get(node),
                            "--advertise-client-urls=" + clients.get(node),
                            "--listen-peer-urls=" + peers.get(node),
                            "--initial-advertise-peer-urls=" + peers.get(node),
                            "--initial-cluster=" + cluster)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("etcd-" + node + ".log").toFile())
                    .start());
            channels.add(ManagedChannelBuilder.forTarget(clients.get(node).substring("http://".length()))
                    .usePlaintext()
                    .build());
        }
        endpoints = String.join(",", clients);
        Await.until(LIMIT, "etcd has a leader", () -> "see " + directory, this::isWritable);
        leader = findLeader();
    }

    private boolean isWritable() {
        try {
            for (int node = 0; node < NODES; node++) put(node, "ready", new byte[1]);
            return true;
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    /** One line for each endpoint: address, id, version, size, whether it is the leader, and more. */
    private int findLeader() throws IOException {
        ProcessBuilder status = new ProcessBuilder("etcdctl", "--endpoints=" + endpoints, "endpoint", "status");
        status.environment().put("ETCDCTL_API", "3");
        String output = new String(status.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        List<String> lines = output.lines().toList();
        for (int node = 0; node < lines.size(); node++)
            if (lines.get(node).split(", ")[4].equals("true")) return node;
        throw new IOException("no leader: " + output);
    }

    @Override
    public int bestNode() {
        return leader;
    }

    @Override
    public void put(int node, String path, byte[] value) {
        ByteArrayOutputStream request = new ByteArrayOutputStream(value.length + 64);
        putField(request, 1, path.getBytes(StandardCharsets.UTF_8));
        putField(request, 2, value);
        call(node, PUT, request);
    }

    /** Each client has one lease for all its calls, as a session of etcd's own client does. */
    @Override
    public Callable<AutoCloseable> lockClient(int node, String name) {
        int lease = leases.incrementAndGet();
        ByteArrayOutputStream grant = new ByteArrayOutputStream();
        putField(grant, 1, LEASE_SECONDS);
        putField(grant, 2, lease);
        call(node, GRANT, grant);
        ByteArrayOutputStream lock = new ByteArrayOutputStream();
        putField(lock, 1, name.getBytes(StandardCharsets.UTF_8));
        putField(lock, 2, lease);
        ByteArrayOutputStream unlock = new ByteArrayOutputStream();
        putField(unlock, 1, (name + "/" + Integer.toHexString(lease)).getBytes(StandardCharsets.UTF_8));
        return () -> {
            call(node, LOCK, lock);
            return () -> call(node, UNLOCK, unlock);
        };
    }

    private void call(int node, MethodDescriptor<byte[], byte[]> method, ByteArrayOutputStream request) {
        ClientCalls.blockingUnaryCall(
                channels.get(node),
                method,
                CallOptions.DEFAULT.withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS),
                request.toByteArray());
    }

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .setRequestMarshaller(new Bytes())
                .setResponseMarshaller(new Bytes())
                .build();
    }

    /** Writes a field of type {@code bytes} in the format of Protocol Buffers. */
    private static void putField(ByteArrayOutputStream out, int number, byte[] value) {
        out.write((number << 3) | 2);
        putVarint(out, value.length);
        out.writeBytes(value);
    }

    private static void putField(ByteArrayOutputStream out, int number, int value) {
        out.write(number << 3);
        putVarint(out, value);
    }

    private static void putVarint(ByteArrayOutputStream out, int value) {
        int rest = value;
        for (; rest > 0x7f; rest >>>= 7) out.write((rest & 0x7f) | 0x80);
        out.write(rest);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        processes.forEach(Process::destroy);
        for (Process each : processes) each.onExit().join();
    }
}
