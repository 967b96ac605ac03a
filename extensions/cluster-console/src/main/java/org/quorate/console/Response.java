package org.quorate.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.agent.json.JsonObject;

/** An HTTP response. It has either a body or a stream. */
record Response(int status, Map<String, String> headers, byte[] body, Optional<EventStreams.Subscription> stream) {
    static Response empty(int status) {
        return new Response(status, Map.of(), new byte[0], Optional.empty());
    }

    static Response of(int status, String type, byte[] body) {
        return new Response(status, Map.of("Content-Type", type), body, Optional.empty());
    }

    static Response json(int status, JsonObject body) {
        return of(
                status,
                status < 400 ? "application/json" : "application/problem+json",
                body.toString().getBytes(UTF_8));
    }

    static Response ok(JsonObject body) {
        return json(200, body);
    }

    static Response failure(Throwable failure) {
        JsonObject problem = HttpProblem.json(failure);
        return json((int) problem.number("status").orElseThrow(), problem);
    }

    static Response events(EventStreams.Subscription stream) {
        return new Response(200, Map.of("Content-Type", "text/event-stream"), new byte[0], Optional.of(stream));
    }

    Response with(String header, String value) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put(header, value);
        return new Response(status, all, body, stream);
    }
}
