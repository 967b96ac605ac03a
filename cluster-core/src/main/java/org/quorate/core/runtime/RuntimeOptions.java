package org.quorate.core.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.quorate.Heuristics;
import org.quorate.spi.LinkTransport;
import org.quorate.spi.QuorumProvider;

/**
 * What the application has set for the runtime of a node, whichever way the node starts.
 *
 * @param attributes what the node publishes
 * @param callbackExecutor instead of the node's own thread
 * @param transport instead of the one that the configuration names
 * @param quorumProvider instead of the one that the configuration names
 * @param heuristics the check for the quorum device
 */
public record RuntimeOptions(
        Map<String, String> attributes,
        Optional<Executor> callbackExecutor,
        Optional<LinkTransport> transport,
        Optional<QuorumProvider> quorumProvider,
        Optional<Heuristics> heuristics) {
    /** Nothing is set. */
    public static final RuntimeOptions DEFAULT =
            new RuntimeOptions(Map.of(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public RuntimeOptions withAttribute(String name, String value) {
        Map<String, String> more = new HashMap<>(attributes);
        more.put(name, value);
        return new RuntimeOptions(Map.copyOf(more), callbackExecutor, transport, quorumProvider, heuristics);
    }

    public RuntimeOptions withCallbackExecutor(Executor value) {
        return new RuntimeOptions(attributes, Optional.ofNullable(value), transport, quorumProvider, heuristics);
    }

    public RuntimeOptions withTransport(LinkTransport value) {
        return new RuntimeOptions(attributes, callbackExecutor, Optional.ofNullable(value), quorumProvider, heuristics);
    }

    public RuntimeOptions withQuorumProvider(QuorumProvider value) {
        return new RuntimeOptions(attributes, callbackExecutor, transport, Optional.ofNullable(value), heuristics);
    }

    public RuntimeOptions withHeuristics(Heuristics value) {
        return new RuntimeOptions(attributes, callbackExecutor, transport, quorumProvider, Optional.ofNullable(value));
    }
}
