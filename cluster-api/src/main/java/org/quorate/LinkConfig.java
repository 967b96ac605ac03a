package org.quorate;

import java.time.Duration;
import java.util.Optional;
import org.quorate.ClusterException.Code;

/**
 * Settings of one link, the same on all nodes. Source: corosync.conf(5), section interface.
 *
 * @param number 0..7
 * @param port UDP port of the link on every node, 1..65535; default 5405 + number
 * @param priority 0..255, where 0 counts as 1; in passive mode, the usable link with the highest one carries the data
 * @param pingInterval time between heartbeats; default token timeout / (2 x pong count)
 * @param pingTimeout time without a pong after which the link is down; default token timeout / pong count
 * @param pingPrecision number of samples for the mean latency, at least 1
 * @param pongCount pongs before the one that brings the link up, at least 1
 */
public record LinkConfig(
        int number,
        int port,
        int priority,
        Optional<Duration> pingInterval,
        Optional<Duration> pingTimeout,
        int pingPrecision,
        int pongCount) {
    /** Maximum number of links. */
    public static final int MAX_LINKS = 8;
    /** Default port of link 0; link n has this plus n. */
    public static final int DEFAULT_PORT = 5405;

    /** Checks all ranges. */
    public LinkConfig {
        check(number >= 0 && number < MAX_LINKS, "link number " + number + " is not in 0..7");
        check(port >= 1 && port <= 65_535, "port " + port + " of link " + number + " is not in 1..65535");
        check(priority >= 0 && priority <= 255, "priority " + priority + " of link " + number + " is not in 0..255");
        check(pingPrecision >= 1, "ping precision " + pingPrecision + " of link " + number + " is below 1");
        check(pongCount >= 1, "pong count " + pongCount + " of link " + number + " is below 1");
    }

    /** Creates a link with all defaults. */
    public static LinkConfig of(int number) {
        return new LinkConfig(number, DEFAULT_PORT + number, 1, Optional.empty(), Optional.empty(), 2048, 2);
    }

    /** Returns a copy with another port. */
    public LinkConfig withPort(int newPort) {
        return new LinkConfig(number, newPort, priority, pingInterval, pingTimeout, pingPrecision, pongCount);
    }

    /** Returns a copy with another priority. */
    public LinkConfig withPriority(int newPriority) {
        return new LinkConfig(number, port, newPriority, pingInterval, pingTimeout, pingPrecision, pongCount);
    }

    /** Returns a copy with other heartbeats. */
    public LinkConfig withPings(Duration interval, Duration timeout) {
        return new LinkConfig(
                number, port, priority, Optional.of(interval), Optional.of(timeout), pingPrecision, pongCount);
    }

    private static void check(boolean good, String what) {
        if (!good) throw new ClusterException(Code.CONFIGURATION_INVALID, what);
    }
}
