package org.quorate.core.runtime;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.NodeId;
import org.quorate.Quorum;
import org.quorate.QuorumOverrides;
import org.quorate.ReloadReport;
import org.quorate.core.protocol.NodeInput;
import org.quorate.core.runtime.callback.CallbackQueue;
import org.quorate.core.runtime.callback.PendingRequests;
import org.quorate.core.runtime.loop.LoopQueue;
import org.quorate.spi.QuorumEngine;

/** Requests that the engine answers: reloads and overrides of the quorum. Thread-safe, except as noted. */
final class EngineRequests implements QuorumOverrides {
    private final LoopQueue loopQueue;
    private final CallbackQueue callbacks;
    private final PendingRequests<ReloadReport> reloads = new PendingRequests<>(PendingRequests.FEW, "a reload");
    private final PendingRequests<Quorum> quorumRequests =
            new PendingRequests<>(PendingRequests.FEW, "the quorum provider");

    EngineRequests(LoopQueue loopQueue, CallbackQueue callbacks) {
        this.loopQueue = loopQueue;
        this.callbacks = callbacks;
    }

    @Override
    public CompletableFuture<Quorum> setExpectedVotes(int votes) {
        return request(new QuorumEngine.Input.SetExpectedVotes(votes));
    }

    @Override
    public CompletableFuture<Quorum> setVotes(NodeId node, int votes) {
        return request(new QuorumEngine.Input.SetNodeVotes(node, votes));
    }

    @Override
    public CompletableFuture<Quorum> cancelWaitForAll() {
        return request(new QuorumEngine.Input.CancelWaitForAll());
    }

    CompletableFuture<ReloadReport> reload() {
        return request(reloads, NodeInput.Reload::new);
    }

    CompletableFuture<ReloadReport> reloadHere() {
        return request(reloads, NodeInput.ReloadHere::new);
    }

    private CompletableFuture<Quorum> request(QuorumEngine.Input.Request request) {
        return request(quorumRequests, ticket -> new NodeInput.QuorumRequest(ticket, request));
    }

    private <T> CompletableFuture<T> request(PendingRequests<T> requests, LongFunction<NodeInput> input) {
        CompletableFuture<T> future = new CompletableFuture<>();
        long ticket = requests.open(future);
        if (ticket >= 0) loopQueue.submit(input.apply(ticket));
        return callbacks.future(future);
    }

    /** Answers an override. On the event loop. */
    void quorumAnswered(long ticket, Optional<String> refusal, Quorum decision) {
        quorumRequests.answer(ticket, callbacks, answer -> {
            if (refusal.isEmpty()) answer.complete(decision);
            else answer.completeExceptionally(new ClusterException(Code.REFUSED, refusal.get()));
        });
    }

    /** Answers reloads. On the event loop. */
    void reloadEnded(List<Long> tickets, Optional<String> refusal, ReloadReport report) {
        for (long ticket : tickets)
            reloads.answer(ticket, callbacks, ended -> {
                if (refusal.isEmpty()) ended.complete(report);
                else
                    ended.completeExceptionally(new ClusterException(
                            Code.CONFIGURATION_INVALID, "this node keeps its current configuration: " + refusal.get()));
            });
    }

    /** Fails all requests, also later ones. */
    void stop(ClusterException closed) {
        reloads.stop(closed, callbacks::postAlways);
        quorumRequests.stop(closed, callbacks::postAlways);
    }
}
