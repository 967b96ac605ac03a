package org.quorate;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The state of one link to one peer, as this node sees it; the peer may see it differently. Times are ages, so they can
 * be read without a clock. Immutable.
 *
 * @param peer the other end
 * @param link link number
 * @param localAddress this node's address and port
 * @param peerAddress the peer's address and port
 * @param priority configured priority
 * @param state whether the link is up, since when, and why
 * @param diagnosis health of the link
 * @param heartbeats pings and answers
 * @param mtu maximum size of a frame
 * @param sent all sent packets, including heartbeats
 * @param received all accepted packets, including heartbeats
 */
public record LinkStatus(
        NodeId peer,
        int link,
        String localAddress,
        String peerAddress,
        int priority,
        State state,
        LinkDiagnosis diagnosis,
        Heartbeats heartbeats,
        Mtu mtu,
        Traffic sent,
        Traffic received) {

    /**
     * Whether a link is up.
     *
     * @param isUp whether it answers heartbeats
     * @param isActive whether it carries data to this peer
     * @param age how long it has been up or down, or how long it has existed
     * @param message why it last went up or down
     */
    public record State(boolean isUp, boolean isActive, Duration age, String message) {}

    /**
     * Pings of this node and their answers. A ping counts as lost when it is older than the link's ping timeout.
     *
     * @param sent pings since the link was created
     * @param answered answered pings, including late answers
     * @param lost pings without an answer
     * @param recentLoss share of recent pings that were lost, 0 to 1, counted anew when the link comes up; empty if
     *     unknown
     * @param lastPong age of the last answer; empty if there was none since the link was created or went down
     * @param lastPing age of the peer's last ping; empty if there was none
     * @param latency round-trip times; empty before the first answer
     */
    public record Heartbeats(
            long sent,
            long answered,
            long lost,
            OptionalDouble recentLoss,
            Optional<Duration> lastPong,
            Optional<Duration> lastPing,
            Optional<Latency> latency) {
        /** No heartbeats yet. */
        public static final Heartbeats NONE =
                new Heartbeats(0, 0, 0, OptionalDouble.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * Round-trip times of pings.
     *
     * @param mean weighted over many samples; the link's timeout depends on it
     * @param p50 median of the recent round trips
     * @param p99 99th percentile of the recent round trips
     * @param samples number of round trips behind the last two values
     */
    public record Latency(Duration mean, Duration p50, Duration p99, int samples) {}

    /**
     * The maximum number of user bytes in one frame.
     *
     * @param bytes 0 if the link carries no data
     * @param source origin of the value
     * @param message for people: the same with its evidence
     */
    public record Mtu(int bytes, MtuSource source, String message) {}

    /** The origin of an MTU. */
    public enum MtuSource {
        /** The peer has answered a probe of that size. */
        DISCOVERED,
        /** A size that every path carries, used until the discovery is complete. */
        ASSUMED,
        /** Set in the configuration. */
        MANUAL,
        /** Unknown: even the smallest probe was not answered. */
        NONE
    }

    /**
     * Packets in one direction.
     *
     * @param packets number of packets
     * @param bytes their UDP payload
     */
    public record Traffic(long packets, long bytes) {
        /** No traffic yet. */
        public static final Traffic NONE = new Traffic(0, 0);
    }

    /** Whether the link answers heartbeats. */
    public boolean isUp() {
        return state.isUp;
    }

    /** Whether the link carries data to this peer. */
    public boolean isActive() {
        return state.isActive;
    }

    /** Returns why the link last went up or down. */
    public String message() {
        return state.message;
    }
}
