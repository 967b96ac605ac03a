package org.quorate.core.runtime;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import org.quorate.ClusterConfig;
import org.quorate.spi.LinkProbes;
import org.quorate.spi.ProbeSession;

/** A running node that can probe links. Thread-safe. */
public interface ProbingNode {
    /**
     * Opens a probe window on the node's sockets. Fails with a {@link org.quorate.ClusterException} if the node does
     * not run, if its transport cannot probe links ({@link org.quorate.ClusterException.Code#REFUSED}), or if too
     * many windows are open.
     *
     * @return the window's number
     */
    CompletionStage<Long> openProbes(LinkProbes.Window window);

    /** Closes a window. Ignored if it is not open. */
    void closeProbes(long number);

    /** Returns the results for each link of a window; empty if it is not open. Fails like {@link #openProbes}. */
    CompletionStage<List<LinkProbes.Path>> probes(long number);

    /** Whether the node runs and its transport can probe links. */
    boolean canProbe();

    /**
     * Opens additional sockets of the node's transport, for addresses that the node does not use yet. Blocks.
     *
     * @param own address and port by link number
     * @return empty if the transport cannot probe links
     * @throws org.quorate.ClusterException if an address is not local or a port is in use
     */
    Optional<ProbeSession> bindProbes(SortedMap<Integer, InetSocketAddress> own);

    /**
     * Returns the addresses and ports by node and link, without those that cannot be resolved or are not in the address
     * table. May block.
     */
    SortedMap<Integer, SortedMap<Integer, InetSocketAddress>> addresses(ClusterConfig config);
}
