package org.quorate.cli.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The messages that the members of a group exchange in one measurement. Passed to the processes as arguments.
 *
 * @param mode many messages, or one at a time
 * @param members number of nodes, each with one member
 * @param senders how many of them send, starting with node 1
 * @param bytes size of a message, {@link LoadMessage#HEADER_BYTES} to 1 047 552
 * @param warmUp time before the measurement
 * @param measured length of the measurement
 * @param gap pause between two messages, if one is sent at a time
 * @param count messages to measure per sender; 0 for as many as fit into {@code measured}
 */
record GroupLoad(
        Mode mode, int members, int senders, int bytes, Duration warmUp, Duration measured, Duration gap, long count) {
    /** Longest measurement with {@code count}. */
    static final Duration COUNT_LIMIT = Duration.ofMinutes(30);

    private static final int ARGUMENTS = 8;
    /** Loads after the first warm up for this fraction of the time. */
    private static final int LATER_WARM_UP_DIVISOR = 8;

    /** The pattern of messages. */
    enum Mode {
        /** As many messages as the node accepts. */
        THROUGHPUT,
        /** Each message after the previous one was delivered. */
        LATENCY
    }

    GroupLoad {
        if (members < 1 || senders < 1 || senders > members)
            throw new IllegalArgumentException(
                    "the number of senders is " + senders + " but must be 1 to " + members + ", the number of nodes");
        if (bytes < LoadMessage.HEADER_BYTES || bytes > org.quorate.Group.MAX_MESSAGE_BYTES)
            throw new IllegalArgumentException("the message size is " + bytes + " bytes but must be "
                    + LoadMessage.HEADER_BYTES + " to " + org.quorate.Group.MAX_MESSAGE_BYTES);
        if (count < 0)
            throw new IllegalArgumentException("the number of messages is " + count + " but must be 0 or more");
    }

    /** Returns whether a sender is done, after {@code counted} messages and this time since the end of the warm-up. */
    boolean isDone(long counted, long nanosSinceWarmUp) {
        return count > 0 ? counted >= count : nanosSinceWarmUp >= measured.toNanos();
    }

    /** Returns the longest time that senders may need. */
    Duration limit() {
        return warmUp.plus(count > 0 ? COUNT_LIMIT : measured);
    }

    /** Returns the arguments of a process. */
    List<String> arguments() {
        return List.of(
                mode.name().toLowerCase(Locale.ROOT),
                Integer.toString(members),
                Integer.toString(senders),
                Integer.toString(bytes),
                Long.toString(warmUp.toMillis()),
                Long.toString(measured.toMillis()),
                Long.toString(gap.toNanos() / 1000),
                Long.toString(count));
    }

    /**
     * Parses the result of {@link #arguments}. Accepts several sizes, separated by commas, and returns a load for each;
     * only the first has the full warm-up.
     */
    static List<GroupLoad> parse(List<String> arguments) {
        if (arguments.size() != ARGUMENTS) throw new IllegalArgumentException("arguments: " + arguments);
        List<GroupLoad> loads = new ArrayList<>();
        for (String bytes : arguments.get(3).split(",")) {
            long warmUp = Long.parseLong(arguments.get(4));
            loads.add(
                    of(arguments, Integer.parseInt(bytes), loads.isEmpty() ? warmUp : warmUp / LATER_WARM_UP_DIVISOR));
        }
        return loads;
    }

    private static GroupLoad of(List<String> arguments, int bytes, long warmUpMillis) {
        return new GroupLoad(
                Mode.valueOf(arguments.get(0).toUpperCase(Locale.ROOT)),
                Integer.parseInt(arguments.get(1)),
                Integer.parseInt(arguments.get(2)),
                bytes,
                Duration.ofMillis(warmUpMillis),
                Duration.ofMillis(Long.parseLong(arguments.get(5))),
                Duration.ofNanos(Long.parseLong(arguments.get(6)) * 1000),
                Long.parseLong(arguments.get(7)));
    }
}
