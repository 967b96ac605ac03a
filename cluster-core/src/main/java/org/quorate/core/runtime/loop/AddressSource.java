package org.quorate.core.runtime.loop;

import java.util.List;
import java.util.Optional;
import org.quorate.ClusterConfig;
import org.quorate.NodeId;
import org.quorate.core.config.LinkRoutes;
import org.quorate.core.config.LocalHost;
import org.quorate.core.runtime.address.AddressTable;

/**
 * Where a node gets the addresses of its node list.
 *
 * @param host resolves host names
 * @param table has all addresses if the node list has placeholders; then nothing is resolved
 * @param resolvesLater whether the host name of a peer may be unknown for now
 */
public record AddressSource(LocalHost host, Optional<AddressTable> table, boolean resolvesLater) {
    /** Whether a peer may have no address, and may get another one without a reload. */
    public boolean isChanging() {
        return table.isPresent() || resolvesLater;
    }

    /** See {@link LinkRoutes#warnings}. May block. */
    public List<String> routeWarnings(ClusterConfig config, NodeId self) {
        return table.isPresent() ? List.of() : LinkRoutes.warnings(config, self, host);
    }
}
