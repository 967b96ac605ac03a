package org.quorate.core.join;

import java.net.InetAddress;
import java.util.List;
import org.quorate.core.config.LocalHost;

/** A host on which the name {@code peers} has these addresses. */
public record HostWithSeeds(SimpleHost host, List<String> peers) implements LocalHost {
    @Override
    public String hostName() {
        return host.hostName();
    }

    @Override
    public List<InetAddress> addresses() {
        return host.addresses();
    }

    @Override
    public String nameOf(InetAddress address) {
        return "";
    }

    @Override
    public List<InetAddress> resolve(String name) {
        if (!name.equals("peers")) return host.resolve(name);
        return peers.stream().flatMap(each -> host.resolve(each).stream()).toList();
    }
}
