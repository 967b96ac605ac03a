package org.quorate.core.lease;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.ClusterStore;
import org.quorate.Member;
import org.quorate.NodeId;
import org.quorate.ServiceAdmin;
import org.quorate.ServiceStatus;
import org.quorate.core.runtime.Membership;
import org.quorate.core.store.StoreService;
import org.quorate.core.store.lease.LeaseCommand;
import org.quorate.core.store.lease.LeaseReport;
import org.quorate.internal.StorePath;

/** Implements {@link ServiceAdmin}: each operation is one command of the log. */
record ServiceControl(
        NodeId self,
        Membership membership,
        StoreService store,
        Queries queries,
        Workers workers,
        ServiceNotes notes,
        boolean isDisposable)
        implements ServiceAdmin {
    private static final Duration MOVE_TIMEOUT = Duration.ofMinutes(1);

    @Override
    public CompletableFuture<ServiceStatus> status() {
        return workers.request(this::read);
    }

    private CompletableFuture<ServiceStatus> read() {
        return queries.read(engine -> LostHolders.of(membership.view(), self, engine)
                .correct(notes.addTo(engine.report().services())));
    }

    @Override
    public CompletableFuture<Map<String, List<NodeId>>> offers() {
        return workers.request(() -> queries.read(engine -> engine.report().offers()));
    }

    @Override
    public CompletableFuture<Void> move(String service, String target) {
        LeaseCommand move = new LeaseCommand.Move(StorePath.entry(service), target);
        return workers.request(() -> submitFor(target, move)
                .thenCompose(begun -> queries.readWhen(
                        table -> !table.isUnderWay(service),
                        MOVE_TIMEOUT,
                        engine -> moved(engine.report(), service, target)))
                .thenAccept(ServiceControl::throwIfPresent));
    }

    private Optional<ClusterException> moved(LeaseReport table, String service, String target) {
        if (table.runsOn(service, target)) return Optional.empty();
        String now = notes.addTo(table.services()).services().stream()
                .filter(each -> each.name().equals(service))
                .findFirst()
                .map(ServiceStatus.Service::message)
                .orElse("no node offers it");
        boolean isLate = table.isUnderWay(service);
        String advice = isLate ? "" : "if another move or its failure has cancelled this one, try again; otherwise ";
        return Optional.of(new ClusterException(
                isLate ? Code.TIMEOUT : Code.REFUSED,
                '"' + service + "\" has not started on " + target + " (" + now + "); " + advice
                        + "see the logs of the nodes"));
    }

    private static void throwIfPresent(Optional<ClusterException> failure) {
        if (failure.isPresent()) throw failure.get();
    }

    @Override
    public CompletableFuture<Void> reset(String service) {
        return workers.request(() -> store.submit(new LeaseCommand.Reset(StorePath.entry(service))));
    }

    @Override
    public CompletableFuture<Void> setMaintenance(String name, boolean on) {
        LeaseCommand command = new LeaseCommand.Maintain(name, on);
        // a node may have been removed during its maintenance
        return workers.request(() -> read().thenCompose(
                        now -> now.maintenance().contains(name) ? store.submit(command) : submitFor(name, command)));
    }

    private CompletableFuture<Void> submitFor(String name, LeaseCommand command) {
        List<String> names = Stream.concat(membership.view().members().stream(), membership.quorum().missing().stream())
                .map(Member::name)
                .sorted()
                .toList();
        if (names.contains(name)) return store.submit(command);
        return CompletableFuture.failedFuture(
                new ClusterException(Code.NOT_FOUND, "there is no node \"" + name + "\"; choose one of " + names));
    }

    @Override
    public CompletableFuture<Void> freeze(Duration time) {
        long nanos = LeaseSettings.checked("the freeze", time).toNanos();
        if (isDisposable) return CompletableFuture.failedFuture(LeaseSettings.tooLong("a freeze"));
        return workers.publish(queries.read(engine -> engine.report().longestLeaseNanos())
                .thenCompose(longest -> longest < nanos ? freezeFor(nanos) : freezeFromAbove(longest + 1, nanos))
                .thenAccept(isInForce -> {
                    if (!isInForce)
                        throw new ClusterException(
                                Code.TIMEOUT, "some nodes do not use the longer lease yet; try again");
                }));
    }

    /** Begins with a time that every session has to answer; see {@link LeaseReport#isFreezeInForce}. */
    private CompletableFuture<Boolean> freezeFromAbove(long firstNanos, long nanos) {
        return freezeFor(firstNanos)
                .thenCompose(isInForce ->
                        store.submit(new LeaseCommand.Freeze(nanos)).thenApply(done -> isInForce));
    }

    /** Completes with whether all present sessions have this lease time. */
    private CompletableFuture<Boolean> freezeFor(long nanos) {
        return store.submit(new LeaseCommand.Freeze(nanos))
                .thenCompose(begun -> queries.readWhen(
                        LeaseReport::isFreezeInForce,
                        ClusterStore.DEFAULT_TIMEOUT,
                        engine -> engine.report().isFreezeInForce()));
    }

    @Override
    public CompletableFuture<Void> thaw() {
        return workers.request(() -> store.submit(new LeaseCommand.Freeze(0)));
    }
}
