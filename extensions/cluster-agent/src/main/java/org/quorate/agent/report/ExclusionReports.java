package org.quorate.agent.report;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.ClusterStatus;
import org.quorate.Exclusion;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.agent.json.JsonObject;
import org.quorate.agent.json.Printable;

/** Reports which nodes are left out, and why. */
public final class ExclusionReports {
    private ExclusionReports() {}

    /** Returns why {@code node} is left out; empty if it is not. */
    public static Optional<Exclusion> of(ClusterStatus status, NodeId node) {
        return status.exclusions().stream()
                .filter(each -> each.node().equals(node))
                .findFirst();
    }

    /** Returns the name of the node that is left out. */
    public static String name(ClusterStatus status, Exclusion exclusion) {
        return status.config()
                .node(exclusion.node())
                .map(NodeConfig::displayName)
                .orElseGet(() -> "node " + exclusion.node());
    }

    /** Returns one line for each node that is left out. */
    public static String text(ClusterStatus status) {
        return status.exclusions().stream()
                .map(each -> "Left out: " + Printable.line(line(status, each)) + "\n")
                .collect(Collectors.joining());
    }

    static String line(ClusterStatus status, Exclusion exclusion) {
        return name(status, exclusion) + (isLocal(status, exclusion) ? " (local, " : " (")
                + exclusion.cause().name().toLowerCase(Locale.ROOT) + "): " + exclusion.message();
    }

    static List<JsonObject> json(ClusterStatus status) {
        return status.exclusions().stream()
                .map(each -> new JsonObject()
                        .put("nodeId", each.node().value())
                        .put("name", name(status, each))
                        .put("local", isLocal(status, each))
                        .put("cause", each.cause().name())
                        .put("peers", each.peers().stream().map(NodeId::value).toList())
                        .put("message", each.message()))
                .toList();
    }

    private static boolean isLocal(ClusterStatus status, Exclusion exclusion) {
        return exclusion.node().equals(status.self().id());
    }
}
