package org.quorate.examples.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsExchange;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;

/** Connects the JDK's server to the {@link ConsoleApi}. */
final class HttpAdapter implements HttpHandler {
    static final int MAX_BODY_BYTES = 64 << 10;

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self';"
                    + " worker-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types lit-html quorate",
            "Cache-Control",
            "no-store",
            "Cross-Origin-Resource-Policy",
            "same-origin",
            "X-Content-Type-Options",
            "nosniff");

    private final ConsoleApi api;

    HttpAdapter(ConsoleApi api) {
        this.api = api;
    }

    /** Streams stay in this method, because the server only forgets a broken connection if its handler throws. */
    @Override
    public void handle(HttpExchange exchange) throws IOException {
        Response response = answer(exchange);
        HEADERS.forEach(exchange.getResponseHeaders()::set);
        response.headers().forEach(exchange.getResponseHeaders()::set);
        if (response.stream().isPresent()) {
            try (EventStreams.Subscription stream = response.stream().get()) {
                exchange.sendResponseHeaders(response.status(), 0);
                stream.copyTo(exchange.getResponseBody());
            }
        } else if (response.body().length == 0 || exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(response.status(), -1);
        } else {
            exchange.sendResponseHeaders(response.status(), response.body().length);
            exchange.getResponseBody().write(response.body());
            exchange.getResponseBody().flush();
        }
        exchange.close();
    }

    private Response answer(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES)
            return Response.failure(
                    new HttpProblem(413, "TOO_LARGE", "a request may have 64 KiB; use the command line for more"));
        URI uri = exchange.getRequestURI();
        return api.answer(new Request(
                exchange.getRequestMethod(),
                uri.getRawPath().substring(exchange.getHttpContext().getPath().length() - 1),
                Objects.requireNonNullElse(uri.getRawQuery(), ""),
                name -> Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), ""),
                ByteBuffer.wrap(body),
                exchange.getRemoteAddress().getAddress().getHostAddress(),
                exchange.getLocalAddress().getAddress(),
                exchange instanceof HttpsExchange));
    }
}
