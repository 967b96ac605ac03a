package org.quorate.agent.report;

import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.quorate.ClusterManager;
import org.quorate.StoreStatus;
import org.quorate.agent.json.JsonObject;

/** Marks reports that come from a replica which may be out of date. */
public final class LastKnown {
    private LastKnown() {}

    /**
     * Adds the fields {@code lastKnown}, {@code lastKnownAt} and {@code lastKnownWarning} to a report of {@code node}.
     * Its field {@code text} then begins with the warning.
     */
    public static CompletableFuture<JsonObject> mark(ClusterManager node, CompletableFuture<JsonObject> report) {
        return report.thenCombine(node.store().status(), LastKnown::mark);
    }

    private static JsonObject mark(JsonObject report, StoreStatus store) {
        warning(store)
                .ifPresent(warning -> report.put(
                        "text", warning + "\n\n" + report.text("text").orElse("")));
        return report.putAll(fields(store));
    }

    /** Returns only the fields that {@link #mark} adds. */
    public static JsonObject fields(StoreStatus store) {
        return new JsonObject()
                .put("lastKnown", !store.isWritable())
                .putTime("lastKnownAt", store.readOnlySince())
                .putText("lastKnownWarning", warning(store));
    }

    static boolean hasData(StoreStatus store) {
        return store.isWritable()
                || store.version() > 0
                || store.readOnlySince().isPresent();
    }

    /** Returns the sentence for people; empty if the store is writable. */
    public static Optional<String> warning(StoreStatus store) {
        return store.isWritable() ? Optional.empty() : Optional.of(sentence(store));
    }

    private static String sentence(StoreStatus store) {
        if (!hasData(store)) return "This node has no data of the store yet; see 'quorate status'.";
        return "This is the last known state, "
                + store.readOnlySince()
                        .map(time -> "of " + time.truncatedTo(ChronoUnit.SECONDS))
                        .orElse("from before this node's replica started")
                + ": the store is read-only; see 'quorate status'.";
    }
}
