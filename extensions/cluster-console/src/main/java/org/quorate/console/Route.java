package org.quorate.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;
import java.util.function.Function;
import org.quorate.agent.json.JsonObject;

/**
 * An operation of the HTTP API.
 *
 * @param pattern method and path, such as <code>PATCH /nodes/{node}</code>
 * @param role the role that it requires
 */
record Route(String pattern, Role role, Function<Call, Response> handler) {
    /** A request of a user, with the fields of its body and of its path. */
    record Call(Request request, Role role, JsonObject fields) {}

    /** Returns the fields of the path if this route is responsible for {@code methodAndPath}. */
    Optional<JsonObject> match(String methodAndPath) {
        String[] wanted = pattern.split("/", -1);
        String[] given = methodAndPath.split("/", -1);
        if (wanted.length != given.length) return Optional.empty();
        JsonObject fields = new JsonObject();
        for (int i = 0; i < wanted.length; i++) {
            if (wanted[i].equals("{link}") && given[i].matches("\\d")) fields.put("link", Long.parseLong(given[i]));
            else if (wanted[i].startsWith("{"))
                fields.put(wanted[i].substring(1, wanted[i].length() - 1), decode(given[i]));
            else if (!wanted[i].equals(given[i])) return Optional.empty();
        }
        return Optional.of(fields);
    }

    /** The server has turned each byte of the path into one character. */
    private static String decode(String segment) {
        byte[] bytes =
                URLDecoder.decode(segment.replace("+", "%2B"), ISO_8859_1).getBytes(ISO_8859_1);
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException invalid) {
            throw HttpProblem.invalid("'" + segment + "' in the path is not percent-encoded UTF-8");
        }
    }
}
