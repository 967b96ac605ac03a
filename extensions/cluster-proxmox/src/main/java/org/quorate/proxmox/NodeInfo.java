package org.quorate.proxmox;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.quorate.NodeId;

/**
 * A node of the cluster's list.
 *
 * @param name its name
 * @param id its id in the ring
 * @param isOnline whether it shares the files with this node now
 * @param statistics at most five minutes old; empty without {@link ProxmoxNode.Builder#withStatistics}
 */
public record NodeInfo(String name, NodeId id, boolean isOnline, Optional<Statistics> statistics) {
    /**
     * What a node has published about itself. Unknown values are empty.
     *
     * @param uptime since it has booted
     * @param cores its processors
     * @param cpu the share of them that is in use, 0 to 1
     * @param memoryBytes its memory
     * @param usedMemoryBytes the part of it that is in use
     */
    public record Statistics(
            Optional<Duration> uptime,
            OptionalInt cores,
            OptionalDouble cpu,
            OptionalLong memoryBytes,
            OptionalLong usedMemoryBytes) {}
}
