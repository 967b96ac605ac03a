package org.quorate.core.runtime.loop;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.LinkConfig;
import org.quorate.NodeId;
import org.quorate.spi.TransportSettings;
import org.quorate.spi.TransportSettings.Peer;
import org.quorate.spi.TransportSettings.PeerLink;

/**
 * Describes the changes that {@link org.quorate.spi.TransportSession#reconfigure} has to make: one phrase for each link
 * and kind of change. Compares two settings of the same node, but neither key nor cipher.
 */
final class LinkDifference {
    /** Maximum number of addresses listed for one link; the others are only counted. */
    static final int MAX_ADDRESSES = 4;

    private final TransportSettings before;
    private final TransportSettings after;
    private final List<String> phrases = new ArrayList<>();

    LinkDifference(TransportSettings before, TransportSettings after) {
        this.before = before;
        this.after = after;
        for (int link = 0; link < LinkConfig.MAX_LINKS; link++) compare(link);
        if (before.linkMode() != after.linkMode())
            phrases.add("link_mode " + after.linkMode().name().toLowerCase(Locale.ROOT));
        if (!before.pmtudInterval().equals(after.pmtudInterval()))
            phrases.add("knet_pmtud_interval " + after.pmtudInterval().toSeconds() + " s");
        if (before.manualMtu() != after.manualMtu()) phrases.add("knet_mtu " + after.manualMtu());
        if (!before.compression().equals(after.compression())) phrases.add("compression");
    }

    /** Returns the changes, without added or removed nodes: the change of the node list reports those. */
    List<String> phrases() {
        return List.copyOf(phrases);
    }

    /** Whether the settings are equal, including the nodes. */
    boolean isEmpty() {
        return phrases.isEmpty() && nodes(before).equals(nodes(after));
    }

    /** Returns all nodes, including this one. */
    private static Set<NodeId> nodes(TransportSettings settings) {
        TreeSet<NodeId> all = new TreeSet<>();
        all.add(settings.self());
        for (Peer peer : settings.peers()) all.add(peer.id());
        return all;
    }

    private void compare(int link) {
        SortedMap<NodeId, InetSocketAddress> old = addresses(before, link);
        SortedMap<NodeId, InetSocketAddress> fresh = addresses(after, link);
        if (old.isEmpty() && fresh.isEmpty()) return;
        if (old.isEmpty()) {
            phrases.add("link " + link + " added");
        } else if (fresh.isEmpty()) {
            phrases.add("link " + link + " removed");
        } else {
            compareAddresses(link, old, fresh);
            compareSettings(link);
        }
    }

    private void compareAddresses(
            int link, SortedMap<NodeId, InetSocketAddress> old, SortedMap<NodeId, InetSocketAddress> fresh) {
        List<String> changed = new ArrayList<>();
        Set<NodeId> stay = nodes(before);
        stay.retainAll(nodes(after));
        fresh.forEach((node, address) -> {
            if (!address.equals(old.get(node)) && stay.contains(node))
                changed.add((node.equals(after.self()) ? "this node " : "node " + node + " ") + text(address));
        });
        for (NodeId node : old.keySet())
            if (!fresh.containsKey(node) && stay.contains(node))
                changed.add((node.equals(after.self()) ? "this node" : "node " + node) + " none");
        if (changed.isEmpty()) return;
        int more = changed.size() - MAX_ADDRESSES;
        phrases.add("addresses of link " + link + ": "
                + String.join(" and ", changed.subList(0, Math.min(MAX_ADDRESSES, changed.size())))
                + (more > 0 ? " and " + more + " more" : ""));
    }

    /** Compares the settings of one peer, because they are the same for all peers. */
    private void compareSettings(int link) {
        Map<NodeId, PeerLink> old = links(before, link);
        boolean priority = false;
        boolean pings = false;
        for (Map.Entry<NodeId, PeerLink> each : links(after, link).entrySet()) {
            PeerLink was = old.get(each.getKey());
            PeerLink is = each.getValue();
            if (was == null) continue;
            if (!priority && was.priority() != is.priority()) {
                priority = true;
                phrases.add("priority " + is.priority() + " of link " + link);
            }
            if (!pings && !hasSamePings(was, is)) {
                pings = true;
                phrases.add("heartbeats of link " + link + " every "
                        + is.pingInterval().toMillis() + " ms with timeout "
                        + is.pingTimeout().toMillis() + " ms");
            }
        }
    }

    private static boolean hasSamePings(PeerLink one, PeerLink other) {
        return Objects.equals(one.pingInterval(), other.pingInterval())
                && Objects.equals(one.pingTimeout(), other.pingTimeout())
                && one.pingPrecision() == other.pingPrecision()
                && one.pongCount() == other.pongCount();
    }

    private static SortedMap<NodeId, PeerLink> links(TransportSettings settings, int number) {
        SortedMap<NodeId, PeerLink> all = new TreeMap<>();
        for (Peer peer : settings.peers()) {
            PeerLink link = peer.links().get(number);
            if (link != null) all.put(peer.id(), link);
        }
        return all;
    }

    /** Returns the addresses of all nodes, including this one. */
    private static SortedMap<NodeId, InetSocketAddress> addresses(TransportSettings settings, int number) {
        SortedMap<NodeId, InetSocketAddress> all = new TreeMap<>();
        links(settings, number).forEach((node, link) -> all.put(node, link.address()));
        InetSocketAddress own = settings.localAddresses().get(number);
        if (own != null) all.put(settings.self(), own);
        return all;
    }

    static String text(InetSocketAddress address) {
        InetAddress ip = address.getAddress();
        String host = ip == null ? address.getHostString() : ip.getHostAddress();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }
}
