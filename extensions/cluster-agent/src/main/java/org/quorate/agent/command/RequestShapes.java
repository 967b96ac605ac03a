package org.quorate.agent.command;

import static org.quorate.agent.json.JsonShape.EMPTY;
import static org.quorate.agent.json.JsonShape.Type.FLAG;
import static org.quorate.agent.json.JsonShape.Type.NUMBER;
import static org.quorate.agent.json.JsonShape.Type.TEXT;
import static org.quorate.agent.json.JsonShape.Type.listOf;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.agent.json.JsonObject;
import org.quorate.agent.json.JsonShape;
import org.quorate.agent.socket.AdminException;

/**
 * The fields of each command that has any or changes something. A request is checked before its command runs, so a
 * command may take a field that it cannot read as absent.
 */
public final class RequestShapes {
    private static final JsonShape PLAIN =
            EMPTY.optional(TEXT, "command", "format").optional(NUMBER, "schema");
    private static final JsonShape TIMED = PLAIN.optional(NUMBER, "timeoutMillis", "limitMillis");
    private static final JsonShape FORCED = TIMED.optional(FLAG, "force");
    private static final JsonShape CHANGE = FORCED.optional(FLAG, "dryRun")
            .optional(NUMBER, "ifVersion")
            .optional(listOf(item -> EMPTY.required(NUMBER, "node")), "prepared");
    private static final JsonShape NODE = PLAIN.optional(TEXT, "nodeName")
            .optional(NUMBER, "nodeId", "votes", "tokenCoefficient")
            .optional(
                    listOf(item -> EMPTY.expected(TEXT, "address").optional(NUMBER, "link", "port", "priority")),
                    "links");

    static final Map<String, JsonShape> ALL = all();

    private RequestShapes() {}

    /** Throws an {@link AdminException} if {@code request} does not fit {@code command}. */
    public static void check(String command, JsonObject request) {
        JsonShape shape = ALL.get(command);
        if (shape == null) return;
        if (!shape.has("dryRun") && request.isTrue("dryRun"))
            throw new AdminException("the command '" + command + "' has no dry run", AdminException.INVALID);
        // Also where there is no dry run: a misspelt wish for one must not make the change.
        (shape.has("dryRun") ? shape : shape.optional(FLAG, "dryRun"))
                .problem(request)
                .ifPresent(problem -> {
                    throw new AdminException(problem, AdminException.INVALID);
                });
    }

    private static Map<String, JsonShape> all() {
        Map<String, JsonShape> all = new TreeMap<>();
        membership(all);
        configuration(all);
        store(all);
        leases(all);
        groups(all);
        proxmox(all);
        all.put("console", PLAIN.optional(FLAG, "readOnly", "off").optional(NUMBER, "port"));
        all.put("stop", PLAIN);
        all.put("qnetd token", PLAIN.required(TEXT, "cluster").required(NUMBER, "seconds"));
        all.put("qnetd sign", PLAIN.required(TEXT, "cluster", "request"));
        return Map.copyOf(all);
    }

    private static void membership(Map<String, JsonShape> all) {
        all.put("create", NODE.required(TEXT, "name"));
        all.put(
                "join",
                NODE.optional(TEXT, "info", "address", "fingerprint", "token", "password")
                        .optional(NUMBER, "port")
                        .optional(FLAG, "force"));
        all.put("join-token", PLAIN.required(NUMBER, "seconds").optional(TEXT, "replace"));
        all.put("join-password", PLAIN.expected(TEXT, "password"));
        all.put("updatecerts", FORCED);
        all.put("expected", PLAIN.required(NUMBER, "votes"));
        all.put("votes", PLAIN.required(NUMBER, "node", "votes"));
        all.put("cancel-wait", PLAIN);
        all.put("await-quorum", TIMED);
        all.put(
                "attributes",
                PLAIN.expected(listOf(item -> EMPTY.required(TEXT, "name").expected(TEXT, "value")), "set"));
    }

    private static void configuration(Map<String, JsonShape> all) {
        for (String each : List.of("leave", "rotate-key", "qdevice remove")) all.put(each, CHANGE);
        all.put("reload", PLAIN);
        all.put("delnode", CHANGE.required(TEXT, "node"));
        all.put("set votes", CHANGE.required(TEXT, "node").required(NUMBER, "votes"));
        all.put("set token", CHANGE.required(NUMBER, "millis"));
        all.put("set coefficient", CHANGE.required(NUMBER, "millis"));
        all.put("set crypto", CHANGE.required(TEXT, "cipher", "hash"));
        all.put("set two-node", CHANGE.expected(FLAG, "on"));
        all.put(
                "qdevice setup",
                CHANGE.required(TEXT, "host")
                        .optional(TEXT, "token", "certificates")
                        .optional(NUMBER, "port", "setupPort", "millis", "tieBreaker")
                        .optional(FLAG, "plaintext"));
        JsonShape link = CHANGE.required(NUMBER, "link");
        all.put("link add", link.required(listOf(item -> EMPTY.required(TEXT, "node", "address")), "addresses"));
        all.put("link change", link.required(TEXT, "node", "address"));
        all.put("link remove", link);
        all.put("link priority", link.required(NUMBER, "priority"));
    }

    private static void store(Map<String, JsonShape> all) {
        for (String each : List.of("store create", "store continue", "store reset")) all.put(each, PLAIN);
        JsonShape path = PLAIN.required(TEXT, "path");
        all.put("store get", path.optional(FLAG, "latest"));
        all.put("store list", path.optional(FLAG, "latest", "recursive"));
        all.put("store watch", path.optional(NUMBER, "after"));
        all.put("store commit", PLAIN.expected(listOf(RequestShapes::step), "steps"));
        all.put("store export", PLAIN.required(TEXT, "file"));
        all.put(
                "store import",
                PLAIN.required(TEXT, "file")
                        .expected(TEXT, "to")
                        .optional(FLAG, "skipInvalid")
                        .optional(FLAG, "delete"));
    }

    private static JsonShape step(JsonObject step) {
        JsonShape any = EMPTY.required(TEXT, "step");
        JsonShape path = any.expected(TEXT, "path");
        return switch (step.text("step").orElse("")) {
            case "if-held" -> any.expected(NUMBER, "token").optional(TEXT, "path");
            case "if-version" -> path.expected(NUMBER, "version");
            case "put" -> path.optional(TEXT, "text", "base64");
            case "move" -> path.expected(TEXT, "to");
            case "if-absent", "create-directory", "delete" -> path;
            default -> any;
        };
    }

    private static void leases(Map<String, JsonShape> all) {
        JsonShape named = PLAIN.required(TEXT, "name");
        JsonShape lease = named.optional(TEXT, "data").optional(FLAG, "atOnce");
        all.put("lead", lease);
        all.put("lock", lease.required(TEXT, "job").optional(NUMBER, "waitMillis", "atLeastMillis"));
        all.put("services move", named.required(TEXT, "node"));
        all.put("services drain", FORCED);
        all.put("services reset", named);
        all.put("services maintenance", PLAIN.required(TEXT, "node").expected(FLAG, "on"));
        all.put("services freeze", PLAIN.required(NUMBER, "millis"));
        all.put("services thaw", PLAIN);
    }

    private static void proxmox(Map<String, JsonShape> all) {
        JsonShape path = PLAIN.required(TEXT, "path");
        for (String each : List.of("proxmox get", "proxmox watch", "proxmox delete")) all.put(each, path);
        all.put("proxmox list", path.optional(FLAG, "recursive"));
        all.put("proxmox put", path.optional(TEXT, "text", "base64"));
    }

    private static void groups(Map<String, JsonShape> all) {
        for (String each : List.of("group listen", "group members")) all.put(each, PLAIN.required(TEXT, "group"));
        for (String each : List.of("group send", "group answer")) all.put(each, PLAIN.required(TEXT, "group", "text"));
        all.put("group request", TIMED.required(TEXT, "group", "text").optional(NUMBER, "nodeId"));
    }
}
