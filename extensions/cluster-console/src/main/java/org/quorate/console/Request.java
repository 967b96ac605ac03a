package org.quorate.console;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.quorate.agent.json.JsonFormatException;
import org.quorate.agent.json.JsonObject;
import org.quorate.agent.json.JsonShape;

/**
 * An HTTP request.
 *
 * @param path below the console's own path, still encoded, such as {@code /api/v1/cluster}
 * @param headers returns a header by name; empty if it is missing
 * @param client the address of the client
 * @param local the address that it has connected to
 */
record Request(
        String method,
        String path,
        String query,
        UnaryOperator<String> headers,
        ByteBuffer body,
        String client,
        InetAddress local,
        boolean isTls) {
    /** The header with the key of the session. A page of another origin cannot send it. */
    static final String KEY = "X-Quorate";

    String header(String name) {
        return headers.apply(name);
    }

    String parameter(String name) {
        return valueIn(query.split("&"), name);
    }

    String hostName() {
        return header("Host").replaceFirst(":\\d+$", "").toLowerCase(Locale.ROOT);
    }

    /** The name ends in the port that the browser uses, so several consoles and tunnels on one host do not collide. */
    String cookieName() {
        return "quorate" + header("Host").substring(hostName().length()).replace(':', '-');
    }

    String cookie() {
        return valueIn(header("Cookie").split("; *"), cookieName());
    }

    /** Returns the version in {@code If-Match}. */
    OptionalLong version() {
        String text = header("If-Match").replace("\"", "");
        if (text.isEmpty()) return OptionalLong.empty();
        if (!text.matches("\\d{1,18}")) throw HttpProblem.invalid("If-Match must be a version, such as \"12\"");
        return OptionalLong.of(Long.parseLong(text));
    }

    JsonObject json() {
        try {
            return body.hasRemaining() ? JsonObject.parse(body.duplicate()) : new JsonObject();
        } catch (JsonFormatException invalid) {
            throw HttpProblem.invalid("the request is invalid: " + invalid.getMessage());
        }
    }

    /** Returns the body, and refuses one that does not have {@code shape}. */
    JsonObject json(JsonShape shape) {
        JsonObject json = json();
        shape.problem(json).ifPresent(problem -> {
            throw HttpProblem.invalid(problem);
        });
        return json;
    }

    private static String valueIn(String[] pairs, String name) {
        for (String pair : pairs) if (pair.startsWith(name + "=")) return pair.substring(name.length() + 1);
        return "";
    }

    @Override
    public String toString() {
        return method + " " + path; // the rest may contain secrets
    }
}
