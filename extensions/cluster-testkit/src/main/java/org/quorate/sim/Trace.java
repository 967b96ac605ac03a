package org.quorate.sim;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The events of a simulation: keeps the last ones for printing, and a 64-bit hash of all. Equal runs have equal hashes.
 * Keeps references to payloads and formats them only for printing, so a million events are cheap.
 */
public final class Trace {
    /** Number of events kept for printing. */
    public static final int KEPT_EVENTS = 4096;

    private static final int PRINTED_PAYLOAD_BYTES = 24;
    private static final byte[] NOTHING = {};
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private record Event(long atNanos, int node, String kind, long number, byte[] payload) {}

    private final Event[] ring = new Event[KEPT_EVENTS];
    private Function<byte[], String> describer = Trace::hex;
    private @Nullable Consumer<String> follower;
    private long count;
    private long hash = 0x9E3779B97F4A7C15L;

    /** Prints payloads with {@code newDescriber} instead of as hexadecimal bytes. */
    public void describePayloads(Function<byte[], String> newDescriber) {
        describer = newDescriber;
    }

    /** Passes every further event to {@code newFollower} as a line of text. */
    public void follow(Consumer<String> newFollower) {
        follower = newFollower;
    }

    /** Adds an event of {@code node}, or 0 for none, with a number that distinguishes events of its kind. */
    public void add(long atNanos, int node, String kind, long number) {
        add(atNanos, node, kind, number, NOTHING);
    }

    /** Adds an event with bytes, which become part of the hash and must not be modified afterwards. */
    public void add(long atNanos, int node, String kind, long number, byte[] payload) {
        Event event = new Event(atNanos, node, kind, number, payload);
        ring[(int) (count++ % KEPT_EVENTS)] = event;
        if (follower != null) follower.accept(line(event));
        mix(atNanos);
        mix(((long) node << 32) ^ kind.hashCode());
        mix(number);
        mix(payload.length);
        int whole = payload.length & -Long.BYTES;
        for (int i = 0; i < whole; i += Long.BYTES) mix((long) WORDS.get(payload, i));
        long word = 0;
        for (int i = whole; i < payload.length; i++) word = (word << 8) | (payload[i] & 0xFF);
        if (whole < payload.length) mix(word);
    }

    /** Returns the number of events. */
    public long count() {
        return count;
    }

    /** Returns the hash of all events. */
    public long hash() {
        return hash;
    }

    /** Returns the last {@code most} events, at most {@link #KEPT_EVENTS}, oldest first, one line each. */
    public List<String> last(int most) {
        int kept = (int) Math.min(Math.min(count, KEPT_EVENTS), most);
        List<String> lines = new ArrayList<>(kept);
        for (long i = count - kept; i < count; i++) lines.add(line(ring[(int) (i % KEPT_EVENTS)]));
        return lines;
    }

    private String line(Event event) {
        String payload = event.payload.length == 0 ? "" : "  " + describer.apply(event.payload);
        return String.format(
                Locale.ROOT,
                "%15.6f ms  n%d  %-12s %d%s",
                event.atNanos / 1e6,
                event.node,
                event.kind,
                event.number,
                payload);
    }

    private static String hex(byte[] payload) {
        String shown = HexFormat.of().formatHex(payload, 0, Math.min(payload.length, PRINTED_PAYLOAD_BYTES));
        return payload.length + " bytes " + shown + (payload.length > PRINTED_PAYLOAD_BYTES ? ".." : "");
    }

    private void mix(long word) {
        long mixed = (hash ^ word) * 0xBF58476D1CE4E5B9L;
        hash = mixed ^ (mixed >>> 29);
    }
}
