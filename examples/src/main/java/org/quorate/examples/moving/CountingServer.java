package org.quorate.examples.moving;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;

/** A web server that numbers its visitors. It answers with 503 until it is opened, and while it is paused. */
final class CountingServer implements AutoCloseable {
    private final HttpServer http;
    private final String greeting;
    private BooleanSupplier mayAnswer = () -> false; // guarded by this, like the others
    private boolean isPaused;
    private long visitors;

    CountingServer(String address, String greeting) throws IOException {
        this.greeting = greeting;
        http = HttpServer.create(new InetSocketAddress(address, 0), 0);
        http.createContext("/", this::answer);
        http.start();
    }

    /** Answers within the lock, so that each visitor who is counted before a pause also gets the answer. */
    private synchronized void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (isPaused || !mayAnswer.getAsBoolean()) {
                exchange.sendResponseHeaders(503, -1);
                return;
            }
            byte[] text = (greeting + " to visitor " + ++visitors).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, text.length);
            exchange.getResponseBody().write(text);
        }
    }

    int port() {
        return http.getAddress().getPort();
    }

    synchronized void open(long formerVisitors, BooleanSupplier condition) {
        visitors = formerVisitors;
        mayAnswer = condition;
    }

    /** Returns the number of visitors, which stays the same until {@link #resume}. */
    synchronized long pause() {
        isPaused = true;
        return visitors;
    }

    synchronized void resume() {
        isPaused = false;
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
