package org.quorate.proxmox;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.LinkConfig;

/** An entry of the cluster's node list, with its addresses by link number. */
record ListedNode(String name, int id, int votes, SortedMap<Integer, String> links) {
    /** Asks for the list. It is empty if the node is in no cluster. */
    static List<ListedNode> all(ProxmoxApi api) throws InterruptedException {
        List<ListedNode> all = new ArrayList<>();
        for (ApiValue each : api.get("cluster/config/nodes").items()) {
            SortedMap<Integer, String> links = new TreeMap<>();
            for (int link = 0; link < LinkConfig.MAX_LINKS; link++) {
                String address = each.get("ring" + link + "_addr").shown();
                if (!address.isEmpty()) links.put(link, address);
            }
            String name = each.get("name").shown();
            all.add(new ListedNode(
                    name.isEmpty() ? each.get("node").shown() : name,
                    each.get("nodeid").number().orElseThrow(() -> api.notProxmox("it lists a node without an id")),
                    each.get("quorum_votes").number().orElse(1),
                    links));
        }
        return all;
    }

    /** Whether both are the same node, whose votes may have been changed. */
    boolean isSame(ListedNode other) {
        return name.equals(other.name) && id == other.id && links.equals(other.links);
    }
}
