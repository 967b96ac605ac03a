package org.quorate.cli;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.quorate.agent.json.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate --data-dir D await-quorum}. */
@Command(
        name = "await-quorum",
        description = {
            "Waits until the node is quorate.",
            "After the timeout, fails and explains why there is no quorum."
        })
final class AwaitQuorumCommand extends AgentQuery {
    @Option(
            names = "--timeout",
            paramLabel = "S",
            defaultValue = "120",
            description = "timeout in seconds (default: ${DEFAULT-VALUE})")
    private int timeoutSeconds;

    /** The former name of {@code --timeout}. */
    @Option(names = "--limit", paramLabel = "S", hidden = true)
    private @Nullable Integer limitSeconds;

    @Override
    void describe(JsonObject request) {
        request.put("timeoutMillis", seconds() * 1000L);
    }

    @Override
    Duration timeout() {
        return TIMEOUT.plusSeconds(seconds());
    }

    private int seconds() {
        return limitSeconds == null ? timeoutSeconds : limitSeconds;
    }
}
