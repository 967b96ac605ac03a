package org.quorate.agent.report;

import org.quorate.ArbiterStatus;
import org.quorate.agent.json.JsonObject;

/** Reports on an arbiter. */
public final class ArbiterReport {
    private ArbiterReport() {}

    /** Returns the status as JSON, with a table for people in the field {@code text}. */
    public static JsonObject of(ArbiterStatus status) {
        JsonObject refusals = new JsonObject();
        status.refusals().forEach(refusals::put);
        return JsonObject.withSchema()
                .put("port", status.address().getPort())
                .put("connections", status.connections())
                .put(
                        "clusters",
                        status.clusters().stream().map(ArbiterReport::cluster).toList())
                .put("refusals", refusals)
                .put("text", text(status));
    }

    private static JsonObject cluster(ArbiterStatus.Cluster cluster) {
        return new JsonObject()
                .put("name", cluster.name())
                .put("algorithm", cluster.algorithm())
                .put("tieBreaker", cluster.tieBreaker())
                .put("nodes", cluster.nodes().stream().map(ArbiterReport::node).toList());
    }

    private static JsonObject node(ArbiterStatus.Node node) {
        return new JsonObject()
                .put("nodeId", node.id())
                .put("address", node.address())
                .put("secure", node.isTls())
                .put("ringId", node.ring().toString())
                .put("configured", node.configured())
                .put("members", node.members())
                .put(
                        "heuristics",
                        node.heuristicsPassed()
                                .map(passed -> passed ? "PASS" : "FAIL")
                                .orElse("NONE"))
                .put("vote", node.hasVote());
    }

    private static String text(ArbiterStatus status) {
        TextTable table = new TextTable("Cluster", "Algorithm", "Nodeid", "Address", "TLS", "Members", "Vote");
        for (ArbiterStatus.Cluster cluster : status.clusters())
            for (ArbiterStatus.Node node : cluster.nodes())
                table.row(
                        cluster.name().replaceAll("\\p{Cc}", "?"),
                        cluster.algorithm(),
                        Long.toString(node.id()),
                        node.address(),
                        node.isTls() ? "yes" : "no",
                        node.members().toString(),
                        node.hasVote() ? "yes" : "no");
        StringBuilder out =
                new StringBuilder(status.clusters().isEmpty() ? "No cluster is connected.\n" : table.toString());
        status.refusals().forEach((reason, count) -> out.append("Refused: " + count + " " + reason + "\n"));
        return out.toString();
    }
}
