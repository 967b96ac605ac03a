package org.quorate.qa.proxmox;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@code corosync.conf} with the settings that {@code pvecm create} chooses, and those that namespaces need.
 *
 * @param ids of the listed nodes, by host
 */
record CorosyncConf(int version, SortedMap<Integer, Integer> ids) {
    CorosyncConf next() {
        return new CorosyncConf(version + 1, new TreeMap<>(ids));
    }

    CorosyncConf with(int host, int id) {
        CorosyncConf next = next();
        next.ids.put(host, id);
        return next;
    }

    CorosyncConf without(int host) {
        CorosyncConf next = next();
        next.ids.remove(host);
        return next;
    }

    static String name(int host) {
        return host == ProxmoxCluster.JVM ? "jvm" : "pve" + host;
    }

    static String address(int host) {
        return "10.77.0." + host;
    }

    String text() {
        StringBuilder nodes = new StringBuilder();
        ids.forEach((host, id) -> nodes.append("""
                  node {
                    name: %s
                    nodeid: %d
                    quorum_votes: 1
                    ring0_addr: %s
                  }
                """.formatted(name(host), id, address(host))));
        return """
                logging {
                  timestamp: hires
                  to_stderr: yes
                  to_syslog: no
                }
                nodelist {
                %s}
                quorum {
                  provider: corosync_votequorum
                }
                system {
                  allow_knet_handle_fallback: yes
                  sched_rr: no
                }
                totem {
                  cluster_name: orchard
                  config_version: %d
                  interface {
                    linknumber: 0
                  }
                  ip_version: ipv4-6
                  link_mode: passive
                  secauth: on
                  version: 2
                }
                """.formatted(nodes, version);
    }
}
