package org.quorate.agent.command;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.quorate.agent.json.JsonObject;
import org.quorate.agent.socket.AdminException;
import org.quorate.agent.socket.AdminRequest;

/** A request from within this process. Its client is gone when {@code result} is complete or cancelled. */
record LocalRequest(JsonObject body, Consumer<JsonObject> lines, CompletableFuture<JsonObject> result)
        implements AdminRequest {
    @Override
    public void line(JsonObject line) {
        lines.accept(line);
    }

    @Override
    public void message(JsonObject line) {
        lines.accept(line);
    }

    @Override
    public void keepOpen() {}

    @Override
    public void succeed(JsonObject answer) {
        result.complete(answer);
    }

    @Override
    public void fail(Throwable failure) {
        result.completeExceptionally(failure);
    }

    @Override
    public void fail(String why, String reason) {
        fail(new AdminException(why, reason));
    }

    @Override
    public void onGone(Runnable action) {
        result.whenComplete((answer, failure) -> action.run());
    }
}
