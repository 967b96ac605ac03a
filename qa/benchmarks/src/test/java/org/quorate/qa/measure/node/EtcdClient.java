package org.quorate.qa.measure.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.quorate.qa.measure.node.LoadNode.Role;

/**
 * A connection to a member of etcd on the loopback, for one call at a time. It speaks just enough gRPC for that, and so
 * takes less of the processors from etcd than a library would. The headers of answers are not decoded: a call has failed
 * if no message came.
 */
public final class EtcdClient implements Closeable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GO_AWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int FRAME_BYTES = 16_384;
    private static final int PREFIX_BYTES = 5;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final long LEASE_SECONDS = 86_400;

    private final Socket socket;
    private final DataInputStream in;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream answer = new ByteArrayOutputStream();
    private int stream = -1;
    private int windowBytes = 65_535;
    /** What the present call has used of its window. */
    private int streamBytes;

    public EtcdClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        frame(SETTINGS, 0, 0, new byte[0]);
        frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(1 << 30).array());
    }

    /** Returns the role of the member at a port. */
    public static Role role(int port) {
        try (EtcdClient etcd = new EtcdClient(port)) {
            Map<Integer, Object> status = etcd.call("/etcdserverpb.Maintenance/Status");
            Object leader = status.get(4);
            if (leader == null) return Role.STARTING;
            Object self = fields(ByteBuffer.wrap((byte[]) status.get(1))).get(2);
            return leader.equals(self) ? Role.LEADER : Role.FOLLOWER;
        } catch (IOException notYet) {
            return Role.STARTING;
        }
    }

    void put(String key, byte[] value) throws IOException {
        call("/etcdserverpb.KV/Put", key.getBytes(US_ASCII), value);
    }

    /** Reads linearizably. */
    void get(String key) throws IOException {
        if (!call("/etcdserverpb.KV/Range", key.getBytes(US_ASCII)).containsKey(2))
            throw new IOException(key + " is missing");
    }

    /** Returns the id of a new lease. */
    public long grantLease() throws IOException {
        return (Long) call("/etcdserverpb.Lease/LeaseGrant", LEASE_SECONDS).get(2);
    }

    /** Waits for a lock. Closing the result waits for its release. */
    public Closeable lock(String name, long lease) throws IOException {
        Object key = call("/v3lockpb.Lock/Lock", name.getBytes(US_ASCII), lease).get(2);
        return () -> call("/v3lockpb.Lock/Unlock", key);
    }

    /** The request has the fields 1, 2, and so on. Returns those of the answer by their numbers. */
    private Map<Integer, Object> call(String method, Object... fields) throws IOException {
        stream += 2;
        frame(HEADERS, END_HEADERS, stream, headers(method));
        byte[] request = message(fields);
        ByteBuffer body = ByteBuffer.allocate(PREFIX_BYTES + request.length);
        streamBytes = 0;
        answer.reset();
        send(method, body.put((byte) 0).putInt(request.length).put(request).array());
        while (receive(method)) {}
        if (answer.size() < PREFIX_BYTES) throw new IOException(method + " has failed");
        return fields(ByteBuffer.wrap(answer.toByteArray()).position(PREFIX_BYTES));
    }

    /** Keeps to the window of the stream. The server does not enforce that of the connection. */
    private void send(String method, byte[] body) throws IOException {
        for (int from = 0; from < body.length; from += FRAME_BYTES) {
            int to = Math.min(body.length, from + FRAME_BYTES);
            while (streamBytes + to - from > windowBytes) {
                flush();
                if (!receive(method)) throw new IOException(method + " has failed");
            }
            frame(DATA, to == body.length ? END_STREAM : 0, stream, Arrays.copyOfRange(body, from, to));
            streamBytes += to - from;
        }
        flush();
    }

    private void flush() throws IOException {
        out.writeTo(socket.getOutputStream());
        out.reset();
    }

    /** Reads one frame. Returns false if it ends the call. */
    private boolean receive(String method) throws IOException {
        int lengthAndType = in.readInt();
        int type = lengthAndType & 0xff;
        int flags = in.readByte();
        boolean isMine = in.readInt() == stream;
        byte[] payload = in.readNBytes(lengthAndType >>> 8);
        if (type == SETTINGS && flags != ACK) settings(ByteBuffer.wrap(payload));
        else if (type == PING && flags != ACK) frame(PING, ACK, 0, payload); // leaves with the next call
        else if (type == DATA && isMine) answer.writeBytes(payload);
        else if (type == WINDOW_UPDATE && isMine)
            streamBytes -= ByteBuffer.wrap(payload).getInt();
        else if (type == GO_AWAY || (type == RESET && isMine)) throw new IOException(method + " was refused");
        return !(type == HEADERS && isMine && (flags & END_STREAM) != 0);
    }

    private void settings(ByteBuffer settings) {
        while (settings.hasRemaining()) {
            int id = settings.getShort();
            int value = settings.getInt();
            if (id == INITIAL_WINDOW_SIZE) windowBytes = value;
        }
        frame(SETTINGS, ACK, 0, new byte[0]);
    }

    private void frame(int type, int flags, int id, byte[] payload) {
        ByteBuffer head = ByteBuffer.allocate(9).putInt(payload.length << 8 | type);
        out.writeBytes(head.put((byte) flags).putInt(id).array());
        out.writeBytes(payload);
    }

    /** Encodes the headers as literals of HPACK. */
    private static byte[] headers(String method) {
        String[][] headers = {
            {":method", "POST"},
            {":scheme", "http"},
            {":path", method},
            {":authority", "localhost"},
            {"content-type", "application/grpc"},
            {"te", "trailers"}
        };
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (String[] header : headers) {
            block.write(0);
            for (String text : header) {
                block.write(text.length());
                block.writeBytes(text.getBytes(US_ASCII));
            }
        }
        return block.toByteArray();
    }

    /** Encodes longs and byte arrays in the format of Protocol Buffers. */
    private static byte[] message(Object... fields) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        for (int i = 0; i < fields.length; i++) {
            byte[] bytes = fields[i] instanceof byte[] array ? array : null;
            message.write((i + 1) << 3 | (bytes == null ? 0 : 2));
            long rest = bytes == null ? (Long) fields[i] : bytes.length;
            for (; rest >>> 7 != 0; rest >>>= 7) message.write((int) rest | 0x80);
            message.write((int) rest);
            if (bytes != null) message.writeBytes(bytes);
        }
        return message.toByteArray();
    }

    private static Map<Integer, Object> fields(ByteBuffer message) {
        Map<Integer, Object> fields = new HashMap<>();
        while (message.hasRemaining()) {
            int tag = (int) varint(message);
            long number = varint(message);
            byte[] bytes = (tag & 7) == 2 ? new byte[(int) number] : null;
            if (bytes != null) message.get(bytes);
            fields.put(tag >> 3, bytes == null ? (Object) number : bytes);
        }
        return fields;
    }

    private static long varint(ByteBuffer message) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = message.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) return value;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
