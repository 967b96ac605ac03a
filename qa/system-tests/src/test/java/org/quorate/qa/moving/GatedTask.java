package org.quorate.qa.moving;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.quorate.Lease;
import org.quorate.MovableTask;

/** A service whose state arrives when {@code gate} has completed. If that fails, so does the move. */
public record GatedTask(Future<?> gate) implements MovableTask {
    @Override
    public AutoCloseable start(Lease lease) {
        return () -> {};
    }

    @Override
    public Departure depart() {
        return new Departure() {
            @Override
            public void copy(OutputStream out) throws IOException {
                out.write(1);
            }

            @Override
            public void finish(OutputStream out) {}

            @Override
            public void cancel() {}
        };
    }

    @Override
    public Arrival arrive() {
        return new Arrival() {
            @Override
            public void receive(InputStream in) throws IOException, InterruptedException {
                in.transferTo(OutputStream.nullOutputStream());
                try {
                    gate.get();
                } catch (ExecutionException failed) {
                    throw new IOException(failed.getCause().getMessage(), failed);
                }
            }

            @Override
            public AutoCloseable start(Lease lease) {
                return () -> {};
            }

            @Override
            public void cancel() {}
        };
    }
}
