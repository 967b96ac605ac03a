package org.quorate.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.quorate.agent.json.JsonObject;

/**
 * Server-sent events. Each event replaces the earlier one of its name, so nothing queues up for a slow reader, and a
 * new one begins with the whole state. Publishing never blocks. Thread-safe.
 */
final class EventStreams {
    static final int MAX_STREAMS = 16;
    /** Viewers cannot have the last streams, so that they do not lock an administrator out. */
    static final int RESERVED_STREAMS = 4;

    /** A reader is disconnected when it has accepted nothing for this many calls of {@link #tick}. */
    static final int MAX_STALLED_TICKS = 30;

    private final Map<String, String> latest = new LinkedHashMap<>();
    private final List<Subscription> open = new ArrayList<>();
    private boolean isClosed;

    synchronized void publish(String name, JsonObject data) {
        latest.put(name, "event: " + name + "\ndata: " + data + "\n\n");
        for (Subscription each : open) each.unsent.add(name);
        notifyAll();
    }

    synchronized boolean hasReaders() {
        return !open.isEmpty();
    }

    /** Opens a stream for the calling thread, which lasts while {@code isAllowed}. */
    synchronized Subscription subscribe(boolean isViewer, BooleanSupplier isAllowed) {
        if (open.size() >= MAX_STREAMS - (isViewer ? RESERVED_STREAMS : 0))
            throw new HttpProblem(503, "BUSY", open.size() + " browsers already show this console; close one");
        Subscription added = new Subscription(isAllowed);
        added.unsent.addAll(latest.keySet());
        added.unsent.remove("sample"); // a sample proves that the node answers now
        open.add(added);
        return added;
    }

    /** Disconnects stalled readers: interrupting a blocked write closes its socket. */
    synchronized void tick() {
        for (Subscription each : open) if (++each.stalledTicks > MAX_STALLED_TICKS) each.writer.interrupt();
    }

    synchronized void close() {
        isClosed = true;
        for (Subscription each : open) each.writer.interrupt(); // no tick will end a blocked write any more
        notifyAll();
    }

    /** Waits for events; empty after {@link #close}. */
    private synchronized String next(Subscription reader) throws InterruptedException {
        while (reader.unsent.isEmpty() && !isClosed) wait();
        String events = reader.unsent.stream().map(latest::get).collect(Collectors.joining());
        reader.unsent.clear();
        reader.stalledTicks = 0;
        return isClosed ? "" : events;
    }

    /** The stream of one browser. */
    final class Subscription implements AutoCloseable {
        private final Thread writer = Thread.currentThread();
        private final Set<String> unsent = new LinkedHashSet<>();
        private final BooleanSupplier isAllowed;
        private int stalledTicks;

        private Subscription(BooleanSupplier isAllowed) {
            this.isAllowed = isAllowed;
        }

        /** Writes events until the session or the console ends. */
        void copyTo(OutputStream out) throws IOException {
            try {
                for (String events = next(this); !events.isEmpty() && isAllowed.getAsBoolean(); events = next(this)) {
                    out.write(events.getBytes(UTF_8));
                    out.flush();
                }
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the stream was ended");
            }
        }

        @Override
        public void close() {
            synchronized (EventStreams.this) {
                open.remove(this);
            }
        }
    }
}
