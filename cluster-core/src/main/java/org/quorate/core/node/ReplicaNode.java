package org.quorate.core.node;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.quorate.ChangeOptions;
import org.quorate.ChangeReport;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterStore;
import org.quorate.Member;
import org.quorate.NodeId;
import org.quorate.StoreEntry;
import org.quorate.StoreSnapshot;
import org.quorate.StoreStatus;
import org.quorate.Transaction;
import org.quorate.core.config.FormationPhase;
import org.quorate.core.files.StoredConfig;
import org.quorate.core.formation.FormationRules;
import org.quorate.core.formation.engine.ListedNode;
import org.quorate.core.formation.engine.NodeState;
import org.quorate.core.formation.engine.Outcome;
import org.quorate.core.join.server.FormationService;
import org.quorate.core.join.server.JoinMember;
import org.quorate.core.reconfig.ChangeRules;
import org.quorate.core.system.Futures;

/** One run of a replica's node, and what formation does in its cluster. Methods block. Thread-safe. */
final class ReplicaNode implements FormedMember {
    /** Where the nodes on trial record their progress. */
    static final String TRIAL = ClusterStore.CLUSTER + "/formation";

    private static final String BOUND = TRIAL + "/bound/";
    private static final String OUTCOME = TRIAL + "/outcome";
    private static final String FORMED = "formed";
    private static final Duration STORE = Duration.ofSeconds(5);
    /** A leaving node has 20 s in all, and the engine tries again. */
    private static final ChangeOptions CHANGE = ChangeOptions.DEFAULT.timeout(Duration.ofSeconds(10));

    private final NodeParts parts;
    private final ClusterStore store;
    private final NodeMaintenance maintenance;
    private final FormationRules rules;
    private final Surroundings replica;

    /**
     * What outlasts a node.
     *
     * @param isFormed whether the phase on the disk is {@code FORMED}
     * @param renew see {@link FormedMember#renew}
     */
    record Surroundings(
            int size,
            FormationService port,
            BooleanSupplier isFormed,
            BooleanSupplier renew,
            Runnable awaitEnd,
            Supplier<Map<String, Long>> counters) {}

    ReplicaNode(NodeEnvironment environment, StoredNode stored, NodeParts parts, Surroundings replica) {
        this.parts = parts;
        this.replica = replica;
        this.store = parts.store().forCluster().withTimeout(STORE);
        this.rules = new FormationRules(replica.size(), this::state);
        this.maintenance = new NodeMaintenance(environment, stored, parts, Optional.of(this));
    }

    /** Starts the node; see {@link EmbeddedClusterManager#start}. */
    EmbeddedClusterManager start() {
        return EmbeddedClusterManager.start(parts, Optional.of(maintenance));
    }

    NodeParts parts() {
        return parts;
    }

    boolean hasStopped() {
        return parts.runtime().hasStopped();
    }

    StoredConfig config() {
        return maintenance.services().changes().stored();
    }

    /** Returns the state of the node, which has started. */
    NodeState state() {
        Set<NodeId> view = parts.runtime().membership().view().members().stream()
                .map(Member::id)
                .collect(Collectors.toSet());
        StoreStatus status = Futures.await(parts.store().statusNow(), STORE);
        StoreSnapshot known = store.snapshot();
        Outcome outcome = outcome(known);
        Set<NodeId> bound = new HashSet<>();
        if (outcome == Outcome.OPEN)
            for (var each : status.replicas())
                if (known.get(BOUND + each.node()).isPresent()) bound.add(each.node());
        boolean isReady = parts.runtime().readiness().isReady() && status.isWritable();
        return new NodeState(view, status.replicas(), status.isWritable(), isReady, bound, outcome);
    }

    /** A store that an operator has created anew has no outcome, although its cluster is formed. */
    private Outcome outcome(StoreSnapshot known) {
        if (replica.isFormed().getAsBoolean()) return Outcome.FORMED;
        return known.get(OUTCOME)
                .map(StoreEntry::text)
                .map(text -> text.equals(FORMED) ? Outcome.FORMED : Outcome.ABANDONED)
                .orElse(Outcome.OPEN);
    }

    void putBound(NodeId node) {
        await(store.put(BOUND + node, "bound"));
    }

    /** Does nothing if the store has an outcome. */
    void putOutcome(Outcome outcome) {
        try {
            await(store.commit(Transaction.begin()
                    .ifAbsent(OUTCOME)
                    .put(OUTCOME, outcome == Outcome.FORMED ? FORMED : "abandoned")));
        } catch (ClusterException failed) {
            if (failed.code() != Code.CONFLICT) throw failed;
        }
    }

    private static <T> T await(CompletableFuture<T> result) {
        return Futures.await(result, CHANGE.timeout().plus(STORE));
    }

    /** Removes an absent node, unless another machine has taken its place. */
    void remove(ListedNode node, int floor) {
        rules.setFloor(floor);
        StoredConfig before = config();
        if (!FormationRules.listed(before).contains(node))
            throw new ClusterException(Code.CONFLICT, "the entry of node " + node.name() + " has changed");
        ChangeReport unused = await(
                maintenance.services().changes().removeAbsent(node.id().value(), CHANGE.ifVersion(before.version())));
    }

    /** Lets the others remove this node, which goes on running. */
    void leave(int floor) {
        rules.setFloor(floor);
        ChangeReport unused = await(maintenance.withdraw(CHANGE));
    }

    /** See {@link NodeMaintenance#departure}. */
    CompletableFuture<Void> departure() {
        return maintenance.departure();
    }

    @Override
    public void awaitEnd() {
        replica.awaitEnd().run();
    }

    @Override
    public ChangeRules rules() {
        return rules;
    }

    @Override
    public FormationPhase phaseOfAdmitted() {
        boolean isFormed =
                outcome(store.snapshot()) == Outcome.FORMED || outcome(await(store.latest())) == Outcome.FORMED;
        return isFormed ? FormationPhase.FORMED : FormationPhase.TRIAL;
    }

    @Override
    public AutoCloseable serve(JoinMember member) {
        replica.port().serve(member);
        return replica.port()::stopServing;
    }

    @Override
    public boolean renew() {
        return replica.renew().getAsBoolean();
    }

    @Override
    public Map<String, Long> counters() {
        return replica.counters().get();
    }
}
