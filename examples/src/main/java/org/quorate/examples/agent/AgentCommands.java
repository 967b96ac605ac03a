package org.quorate.examples.agent;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.quorate.ClusterManager;
import org.quorate.examples.json.JsonObject;

/**
 * The former name of {@link org.quorate.agent.command.AgentCommands}.
 *
 * @deprecated use that class, which is in another artifact
 */
@Deprecated
@SuppressWarnings("deprecation")
public final class AgentCommands {
    private final org.quorate.agent.command.AgentCommands delegate;

    AgentCommands(org.quorate.agent.command.AgentCommands delegate) {
        this.delegate = delegate;
    }

    public static AgentCommands of(ClusterManager running) {
        return new AgentCommands(org.quorate.agent.command.AgentCommands.of(running));
    }

    public CompletableFuture<ClusterManager> node() {
        return delegate.node();
    }

    public CompletableFuture<JsonObject> execute(JsonObject body, Consumer<JsonObject> lines) {
        return delegate.execute(body.delegate(), line -> lines.accept(new JsonObject(line)))
                .thenApply(JsonObject::new);
    }

    public void add(String name, UnaryOperator<JsonObject> command) {
        delegate.add(name, body -> command.apply(new JsonObject(body)).delegate());
    }
}
