package org.quorate.examples.moving;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.Lease;
import org.quorate.MovableTask;

/** Runs a {@link CountingServer}, and takes its counter along. So small a state needs no {@code copy} before the pause. */
final class GreeterTask implements MovableTask {
    /** The next node may run another version of the application. */
    private static final int FORMAT = 1;

    private final String address;
    private final String greeting;
    private final Consumer<String> log;
    private volatile @Nullable CountingServer running;

    GreeterTask(String address, String greeting, Consumer<String> log) {
        this.address = address;
        this.greeting = greeting;
        this.log = log;
    }

    /** The first start, and the one after a crash: an arrival without state. */
    @Override
    public AutoCloseable start(Lease lease) throws Exception {
        return arrive().start(lease);
    }

    @Override
    public Departure depart() {
        CountingServer server = Objects.requireNonNull(running);
        return new Departure() {
            @Override
            public void finish(OutputStream out) throws IOException {
                DataOutputStream state = new DataOutputStream(out);
                state.writeInt(FORMAT);
                state.writeLong(server.pause());
            }

            @Override
            public void cancel() {
                server.resume();
            }
        };
    }

    @Override
    public Arrival arrive() throws IOException {
        CountingServer server = new CountingServer(address, greeting); // if this fails, the service stays where it is
        return new Arrival() {
            private long visitors;

            @Override
            public void receive(InputStream in) throws IOException {
                DataInputStream state = new DataInputStream(in);
                int format = state.readInt();
                if (format != FORMAT) throw new IOException("the state has format " + format + ", not " + FORMAT);
                visitors = state.readLong();
            }

            @Override
            public AutoCloseable start(Lease lease) {
                running = server;
                server.open(visitors, lease::isValid);
                log.accept("serving http://" + address + ":" + server.port());
                return () -> {
                    server.close();
                    log.accept("stopped");
                };
            }

            @Override
            public void cancel() {
                server.close();
            }
        };
    }
}
