package org.quorate.proxmox;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A virtual machine or container.
 *
 * @param id its VMID
 * @param kind what runs it
 * @param node the name of the node that it belongs to
 * @param path of its configuration in {@link ProxmoxFiles}
 * @param statistics at most five minutes old; empty without {@link ProxmoxNode.Builder#withStatistics}
 */
public record Guest(int id, Kind kind, String node, String path, Optional<Statistics> statistics) {
    /** What runs a guest. */
    public enum Kind {
        /** A virtual machine. */
        QEMU,
        /** A container. */
        LXC,
        /** A container of Proxmox VE 3, of which only the file can be left. */
        OPENVZ
    }

    /**
     * What its node has published about a guest. Unknown values are empty.
     *
     * @param uptime since it has started
     * @param name as it is configured
     * @param state such as {@code running} or {@code stopped}
     * @param cores its processors
     * @param cpu the share of them that is in use, 0 to 1
     * @param memoryBytes its memory
     * @param usedMemoryBytes the part of it that is in use
     */
    public record Statistics(
            Optional<Duration> uptime,
            Optional<String> name,
            Optional<String> state,
            OptionalInt cores,
            OptionalDouble cpu,
            OptionalLong memoryBytes,
            OptionalLong usedMemoryBytes) {}
}
