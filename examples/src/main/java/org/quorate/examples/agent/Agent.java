package org.quorate.examples.agent;

import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterManager;
import org.quorate.examples.json.JsonObject;

/**
 * The former name of {@link org.quorate.agent.Agent}.
 *
 * @deprecated use that class, which is in another artifact
 */
@Deprecated
@SuppressWarnings("deprecation")
public final class Agent {
    private final org.quorate.agent.Agent delegate;
    private final EventLog events;

    public Agent(Path dataDir, @Nullable Path conf, Supplier<ClusterManager.Builder> nodes, EventLog events) {
        this.delegate = new org.quorate.agent.Agent(dataDir, conf, nodes, events.delegate);
        this.events = events;
    }

    /** Returns the agent of the present class, to which this one forwards. */
    public org.quorate.agent.Agent delegate() {
        return delegate;
    }

    public void onStart(Consumer<ClusterManager> action) {
        delegate.onStart(action);
    }

    public AgentCommands commands() {
        return new AgentCommands(delegate.commands());
    }

    public EventLog events() {
        return events;
    }

    public void printGroup(String name) {
        delegate.printGroup(name);
    }

    public void stop(String why) {
        delegate.stop(why);
    }

    public Outcome run(JsonObject start) {
        var end = delegate.run(start.delegate());
        return new Outcome(end.exitCode(), end.why());
    }

    /** The result of {@link #run}. */
    public record Outcome(int exitCode, String why) {}
}
