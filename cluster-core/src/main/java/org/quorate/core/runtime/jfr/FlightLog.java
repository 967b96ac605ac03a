package org.quorate.core.runtime.jfr;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.quorate.Exclusion;
import org.quorate.LinkStatus;
import org.quorate.NodeId;
import org.quorate.RingId;
import org.quorate.core.protocol.effect.RingView;
import org.quorate.spi.QuorumState;

/**
 * Reports the events of one node to Java Flight Recorder. Costs next to nothing while no recording runs. Called on the
 * event loop, except for {@link #close}, which any thread may call, and {@link #storeWritten}. This interface itself
 * records nothing.
 */
public interface FlightLog extends AutoCloseable {
    /** Provides a node's counters by name. */
    interface CounterSource {
        /** Passes the counters to {@code reader} on any thread. Does nothing if the node has stopped. */
        void read(Consumer<Map<String, Long>> reader);
    }

    /** Records nothing. */
    FlightLog SILENT = new FlightLog() {};

    /** A link went up or down. */
    default void linkChanged(LinkStatus link) {}

    /** Trouble with a link began, changed its kind or ended. */
    default void linkDiagnosed(LinkStatus link) {}

    /** The MTU of a link changed. */
    default void mtuChanged(LinkStatus link) {}

    /** A peer became reachable or unreachable. */
    default void peerChanged(NodeId peer, boolean reachable, String why) {}

    /** A step in a change of key or cipher is done; {@code what} describes it. */
    default void keyChanged(String what) {}

    /** A new membership was installed. */
    default void viewInstalled(RingView view) {}

    /** The quorum decision changed within a membership. */
    default void quorumChanged(QuorumState quorum) {}

    /** This process was suspended for at least that long. */
    default void paused(Duration atLeast) {}

    /** No token arrived within the token timeout; {@code phase} is the protocol's phase. */
    default void tokenLost(RingId ringId, String phase) {}

    /** These nodes are now left out. */
    default void exclusionsChanged(List<Exclusion> exclusions) {}

    /** A message of the protocol, such as a search for a new ring, or a node that did not respond. */
    default void noted(boolean warning, String message) {}

    /** The replicated store became writable or read-only on this node; {@code why} is empty if it is writable. */
    default void storeChanged(boolean writable, long version, String why) {}

    /** A write of the replicated store took long. On the thread of the store. */
    default void storeWritten(long nanos) {}

    /** A lease of this node was granted, has to stop or to move, or has ended. Any thread. */
    default void leaseChanged(String name, long token, String what) {}

    /** Stops recording. Idempotent. */
    @Override
    default void close() {}
}
