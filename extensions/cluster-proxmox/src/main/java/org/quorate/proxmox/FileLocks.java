package org.quorate.proxmox;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.proxmox.pmxcfs.GuestPath;

/** Knows which lock Proxmox's tools take to change a file. Source: pve-cluster, pve-ha-manager, pve-firewall, pve-network. */
final class FileLocks {
    /** A {@code lock} that ends with a hyphen is followed by the first group of {@code paths}. */
    private record Rule(Pattern paths, String lock) {
        Rule(String paths, String lock) {
            this(Pattern.compile(paths), lock);
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule("ha/[^/]+", "domain-ha"),
            new Rule("firewall/cluster\\.fw", "firewall-cluster"),
            new Rule("firewall/([0-9]+)\\.fw", "firewall-vm-"),
            new Rule("nodes/([^/]+)/host\\.fw", "firewall-host-"),
            new Rule("sdn/firewall/([^/]+)\\.fw", "firewall-vnet-"),
            new Rule("sdn/([^/]+\\.cfg|\\.running-config)", "domain-sdn"),
            new Rule("authkey\\.pub(\\.old)?|priv/authkey\\.key", "authkey"));

    private static final Pattern OF_A_NODE = Pattern.compile("nodes/[^/]+/config");

    private FileLocks() {}

    /** Returns the name of the lock; empty if the tools lock the file on one node alone. */
    static Optional<String> of(String path) {
        if (GuestPath.of(PathRules.raw(path)).isPresent()
                || OF_A_NODE.matcher(path).matches()) return Optional.empty();
        for (Rule rule : RULES) {
            Matcher found = rule.paths.matcher(path);
            if (found.matches()) return Optional.of(rule.lock + (rule.lock.endsWith("-") ? found.group(1) : ""));
        }
        return Optional.of("file-" + path.replace('.', '_').replace('/', '_'));
    }
}
