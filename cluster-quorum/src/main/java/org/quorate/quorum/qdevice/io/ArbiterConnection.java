package org.quorate.quorum.qdevice.io;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.quorate.quorum.qdevice.DeviceInput;
import org.quorate.quorum.qdevice.DeviceOptions;
import org.quorate.quorum.qdevice.wire.Message;

/**
 * One TCP connection to the arbiter. No method blocks: operations run in order on one thread, and a second one reads. A frame is read only on request, so the arbiter cannot flood the event loop, and TLS starts at the right byte. Thread-safe.
 */
final class ArbiterConnection {
    private static final int MAX_WAITING_OPERATIONS = 256;
    private static final String CHECK_NETWORK = "check the arbiter and the network";

    private interface Operation {
        void run() throws IOException, InterruptedException;
    }

    private final Consumer<DeviceInput> listener;
    private final ExecutorService writer;
    private final ExecutorService reader;
    private volatile Socket plain = new Socket(Proxy.NO_PROXY);
    private volatile Socket socket = plain;
    /** What to do if the connection breaks now. */
    private volatile String advice = CHECK_NETWORK;

    /** {@code listener} is called on any thread, possibly also after {@link #close}. */
    ArbiterConnection(ThreadFactory threads, Consumer<DeviceInput> listener) {
        this.listener = listener;
        this.writer = oneThread(threads);
        this.reader = oneThread(threads);
    }

    private static ExecutorService oneThread(ThreadFactory threads) {
        return new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING_OPERATIONS), threads);
    }

    void connect(DeviceOptions options) {
        submit(writer, () -> {
            open(options);
            listener.accept(new DeviceInput.Connected());
        });
    }

    /** Tries the addresses of the host in turn. They share the timeout. */
    private void open(DeviceOptions options) throws IOException {
        List<InetAddress> addresses = Stream.of(InetAddress.getAllByName(options.host()))
                .filter(each ->
                        options.ipVersion() == 0 || options.ipVersion() == (each instanceof Inet4Address ? 4 : 6))
                .toList();
        IOException failure = new IOException("it has no IPv" + options.ipVersion() + " address");
        for (InetAddress address : addresses) {
            plain = new Socket(Proxy.NO_PROXY);
            socket = plain;
            if (writer.isShutdown()) break; // checked after the assignment, or close could miss this socket
            try {
                long millis = TimeUnit.NANOSECONDS.toMillis(options.connectTimeoutNanos()) / addresses.size();
                plain.connect(new InetSocketAddress(address, options.port()), (int) Math.max(1, millis));
                plain.setTcpNoDelay(true);
                return;
            } catch (IOException unreachable) {
                plain.close();
                failure = unreachable;
            }
        }
        throw failure;
    }

    void send(Message message) {
        submit(writer, () -> socket.getOutputStream().write(message.encode()));
    }

    void startTls(Credentials credentials) {
        submit(writer, () -> {
            advice = "check that this node has a certificate from this arbiter for the name of this cluster";
            socket = credentials.secure(plain);
        });
    }

    /** Reads one frame, after all earlier operations. */
    void readNext() {
        submit(writer, () -> submit(reader, this::read));
    }

    private void read() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[Message.HEADER_BYTES];
        in.readFully(frame);
        int length = ByteBuffer.wrap(frame).getInt(Short.BYTES);
        if (length > 0 && length <= Message.MAX_BYTES) { // otherwise the header is enough to decode or reject it
            frame = Arrays.copyOf(frame, Message.HEADER_BYTES + length);
            in.readFully(frame, Message.HEADER_BYTES, length);
        }
        advice = CHECK_NETWORK;
        listener.accept(new DeviceInput.Received(Message.decode(frame)));
    }

    private void submit(ExecutorService thread, Operation operation) {
        try {
            thread.execute(() -> {
                try {
                    operation.run();
                } catch (EOFException closed) {
                    fail("it closed the connection");
                } catch (IOException | InterruptedException | RuntimeException failure) {
                    fail(reason(failure));
                }
            });
        } catch (RejectedExecutionException fullOrClosed) {
            fail("it does not read its messages");
        }
    }

    private String reason(Exception failure) {
        if (failure instanceof UnknownHostException) return "its name cannot be resolved";
        // The JDK puts the names of its classes into the messages of nested exceptions.
        Throwable deepest = failure;
        while (deepest.getCause() != null) deepest = deepest.getCause();
        if (deepest instanceof CertificateExpiredException || deepest instanceof CertificateNotYetValidException) {
            advice = "check the clocks of this node and the arbiter";
            return "its certificate is not valid at this time";
        }
        if (failure instanceof SSLException && failure.getCause() instanceof CertificateException) {
            advice = "restore the directory ca of the former one, or run 'quorate qdevice remove' and 'quorate qdevice"
                    + " setup'";
            return "its certificate shows that it is another arbiter than the one that was set up";
        }
        return Objects.requireNonNullElse(deepest.getMessage(), "the connection broke");
    }

    private void fail(String why) {
        if (!writer.isShutdown()) listener.accept(new DeviceInput.Disconnected(why + "; " + advice));
        close();
    }

    /** Closes the plain socket, because closing TLS can block. Idempotent. */
    void close() {
        writer.shutdownNow();
        reader.shutdownNow();
        try {
            plain.close();
        } catch (IOException ignored) {
            // The descriptor is released all the same.
        }
    }
}
