package org.quorate.core.runtime;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.quorate.Heuristics;
import org.quorate.StreamOptions;
import org.quorate.core.config.LocalHost;
import org.quorate.core.system.SystemHost;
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
 * @param host resolves the host names of the node list
 * @param resolvesLater whether the host name of a peer may be unknown at the start, and is looked up again
 * @param keepsStoreOnRing whether the ring orders the entries of the store, and no sequencer
 * @param streams where streams run
 */
public record RuntimeOptions(
        Map<String, String> attributes,
        Optional<Executor> callbackExecutor,
        Optional<LinkTransport> transport,
        Optional<QuorumProvider> quorumProvider,
        Optional<Heuristics> heuristics,
        LocalHost host,
        boolean resolvesLater,
        boolean keepsStoreOnRing,
        StreamOptions streams) {
    /** Nothing is set. */
    public static final RuntimeOptions DEFAULT = new RuntimeOptions(
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new SystemHost(),
            false,
            false,
            StreamOptions.DEFAULT);

    public RuntimeOptions withAttribute(String name, String value) {
        Map<String, String> more = new HashMap<>(attributes);
        more.put(name, value);
        return new RuntimeOptions(
                Map.copyOf(more),
                callbackExecutor,
                transport,
                quorumProvider,
                heuristics,
                host,
                resolvesLater,
                keepsStoreOnRing,
                streams);
    }

    public RuntimeOptions withCallbackExecutor(Executor value) {
        return new RuntimeOptions(
                attributes,
                Optional.ofNullable(value),
                transport,
                quorumProvider,
                heuristics,
                host,
                resolvesLater,
                keepsStoreOnRing,
                streams);
    }

    public RuntimeOptions withTransport(LinkTransport value) {
        return new RuntimeOptions(
                attributes,
                callbackExecutor,
                Optional.ofNullable(value),
                quorumProvider,
                heuristics,
                host,
                resolvesLater,
                keepsStoreOnRing,
                streams);
    }

    public RuntimeOptions withQuorumProvider(QuorumProvider value) {
        return new RuntimeOptions(
                attributes,
                callbackExecutor,
                transport,
                Optional.ofNullable(value),
                heuristics,
                host,
                resolvesLater,
                keepsStoreOnRing,
                streams);
    }

    public RuntimeOptions withHost(LocalHost value) {
        return new RuntimeOptions(
                attributes,
                callbackExecutor,
                transport,
                quorumProvider,
                heuristics,
                value,
                resolvesLater,
                keepsStoreOnRing,
                streams);
    }

    public RuntimeOptions resolvingLater() {
        return new RuntimeOptions(
                attributes,
                callbackExecutor,
                transport,
                quorumProvider,
                heuristics,
                host,
                true,
                keepsStoreOnRing,
                streams);
    }

    public RuntimeOptions keepingStoreOnRing() {
        return new RuntimeOptions(
                attributes,
                callbackExecutor,
                transport,
                quorumProvider,
                heuristics,
                host,
                resolvesLater,
                true,
                streams);
    }

    public RuntimeOptions withStreams(StreamOptions value) {
        return new RuntimeOptions(
                attributes,
                callbackExecutor,
                transport,
                quorumProvider,
                heuristics,
                host,
                resolvesLater,
                keepsStoreOnRing,
                value);
    }

    public RuntimeOptions withHeuristics(Heuristics value) {
        return new RuntimeOptions(
                attributes,
                callbackExecutor,
                transport,
                quorumProvider,
                Optional.ofNullable(value),
                host,
                resolvesLater,
                keepsStoreOnRing,
                streams);
    }
}
