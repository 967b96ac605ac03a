package org.quorate.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Clock;
import org.quorate.ClusterManager;
import org.quorate.SingletonOptions;
import org.quorate.agent.Agent;
import org.quorate.agent.EventLog;
import org.quorate.agent.json.JsonObject;

/** An agent with a console whose node holds a lock and offers a service that works and one that fails. */
public final class ServiceAgent {
    private ServiceAgent() {}

    /** Runs on the data directory {@code arguments[0]}. */
    @SuppressWarnings("ClosingStandardOutputStreams") // the process ends
    public static void main(String[] arguments) throws IOException {
        Path dataDir = Path.of(arguments[0]);
        try (EventLog events = new EventLog(new PrintWriter(System.out, true, UTF_8), Clock.systemUTC())) {
            Agent agent =
                    new Agent(dataDir, null, () -> ClusterManager.builder().dataDir(dataDir), events);
            agent.onStart(ServiceAgent::work);
            try (Console console = Console.on(agent).port(0).start()) {
                agent.commands()
                        .add(
                                "console",
                                request -> new JsonObject()
                                        .put(
                                                "link",
                                                console.loginLink(Role.ADMIN).toString()));
                agent.run(new JsonObject());
            }
        }
    }

    private static void work(ClusterManager node) {
        node.election("report-" + node.self().name())
                .campaign(lease -> lease.whenEnded().get());
        node.singleton("mailer", lease -> () -> {});
        node.singleton("billing", SingletonOptions.DEFAULT.restarts(0), lease -> {
            throw new IOException("cannot connect to jdbc:postgresql://db.example:5432/billing:\nconnection refused");
        });
    }
}
