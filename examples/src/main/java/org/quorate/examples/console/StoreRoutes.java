package org.quorate.examples.console;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.quorate.ClusterStore;
import org.quorate.examples.console.Route.Call;
import org.quorate.examples.json.JsonObject;

/** Browses and edits the store. Every change names the version of the entry that it replaces. */
final class StoreRoutes {
    /** Most entries of one directory in an answer; the others are only counted. */
    private static final int MAX_ENTRIES = 1000;

    private final Operations operations;

    StoreRoutes(Operations operations) {
        this.operations = operations;
    }

    List<Route> all() {
        return List.of(
                new Route(
                        "GET /store", Role.VIEWER, call -> Response.ok(operations.ask("store status", call.fields()))),
                new Route("GET /store/directories/{path}", Role.VIEWER, this::list),
                new Route("GET /store/entries/{path}", Role.VIEWER, this::read),
                new Route("PUT /store/entries/{path}", Role.ADMIN, call -> commit(call, "put", "Write {path}")),
                new Route("DELETE /store/entries/{path}", Role.ADMIN, call -> commit(call, "delete", "Delete {path}")));
    }

    private Response list(Call call) {
        List<JsonObject> entries = new ArrayList<>();
        AtomicInteger count = new AtomicInteger();
        JsonObject answer = operations.ask("store list", call.fields(), entry -> {
            if (count.incrementAndGet() <= MAX_ENTRIES) entries.add(entry.without("kind"));
        });
        return Response.ok(answer.put("entries", entries).put("omitted", count.get() - entries.size()));
    }

    private Response read(Call call) {
        JsonObject entry = operations.ask("store get", call.fields());
        if (call.role() != Role.ADMIN && entry.text("path").orElseThrow().startsWith(ClusterStore.CLUSTER + "/"))
            throw new HttpProblem(403, "FORBIDDEN", "a read-only session cannot read the cluster's own entries");
        return Response.ok(entry);
    }

    private Response commit(Call call, String step, String title) {
        JsonObject condition =
                new JsonObject().putText("path", call.fields().text("path")).put("step", "if-absent");
        call.request()
                .version()
                .ifPresent(version -> condition.put("step", "if-version").put("version", version));
        call.fields()
                .put(
                        "steps",
                        List.of(
                                condition,
                                new JsonObject().putAll(call.fields()).put("step", step)));
        return Response.ok(operations.perform("store commit", title, call).without("text"));
    }
}
