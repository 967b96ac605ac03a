package org.quorate.examples.agent;

import java.io.PrintWriter;
import java.time.Clock;
import org.quorate.examples.json.JsonObject;

/**
 * The former name of {@link org.quorate.agent.EventLog}.
 *
 * @deprecated use that class, which is in another artifact
 */
@Deprecated
@SuppressWarnings("deprecation")
public final class EventLog implements AutoCloseable {
    final org.quorate.agent.EventLog delegate;

    public EventLog(PrintWriter out, Clock clock) {
        delegate = new org.quorate.agent.EventLog(out, clock);
    }

    public void event(String event, JsonObject details) {
        delegate.event(event, details.delegate());
    }

    @Override
    public void close() {
        delegate.close();
    }
}
