package org.quorate.core.store.lease;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.LeaseHolder;
import org.quorate.LockOptions;
import org.quorate.LockStatus;
import org.quorate.NodeId;
import org.quorate.ServiceStatus;
import org.quorate.ServiceStatus.State;

/** Describes a {@link LeaseTable} for the application. Confined to the event loop. */
public final class LeaseReport {
    private final LeaseRecords records;

    LeaseReport(LeaseRecords records) {
        this.records = records;
    }

    /** Returns the locks that are held, by name. */
    public List<LockStatus.Lock> locks() {
        return records.holders().stream().map(this::lock).toList();
    }

    private LockStatus.Lock lock(Claim held) {
        return new LockStatus.Lock(
                held.name(),
                records.describe(held),
                held.terms().isAtOnce() ? LockOptions.Takeover.AT_ONCE : LockOptions.Takeover.AFTER_LEASE,
                held.sinceMillis() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(held.sinceMillis())),
                records.sessionOf(held).isPresent(),
                records.queue(held.name()).stream()
                        .map(each -> records.sessionOf(each).member().node())
                        .toList());
    }

    /** Returns all services. */
    public ServiceStatus services() {
        Scheduler scheduler = new Scheduler(records);
        Controls controls = records.controls();
        return new ServiceStatus(
                records.services().stream()
                        .map(each -> describe(each, scheduler))
                        .toList(),
                controls.maintenance(),
                Optional.of(Duration.ofNanos(controls.freezeNanos())).filter(time -> !time.isZero()));
    }

    /** Returns one service; empty if no node offers it. */
    public Optional<ServiceStatus.Service> service(String name) {
        return Optional.ofNullable(records.service(name)).map(each -> describe(each, new Scheduler(records)));
    }

    /** Returns the present nodes that offer each service. */
    public Map<String, List<NodeId>> offers() {
        return records.services().stream().collect(Collectors.toUnmodifiableMap(Service::name, this::offering));
    }

    private List<NodeId> offering(Service service) {
        return Stream.concat(Stream.ofNullable(records.holder(service.name())), records.queue(service.name()).stream())
                .map(records::sessionOf)
                .filter(Session::isPresent)
                .map(each -> each.member().node())
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether a service has started on this node, and stays. */
    public boolean runsOn(String name, String node) {
        Claim held = records.holder(name);
        return held != null
                && held.sinceMillis() != 0
                && !isMoving(name)
                && records.sessionOf(held).nodeName().equals(node);
    }

    /** Whether a service is on its way to a node, or is starting there. */
    public boolean isUnderWay(String name) {
        Claim held = records.holder(name);
        return isMoving(name) || (held != null && held.sinceMillis() == 0);
    }

    boolean isMoving(String name) {
        return records.target(name) != 0;
    }

    /** Returns the longest lease time of a present session; 0 if there is none. */
    public long longestLeaseNanos() {
        return records.sessions().stream()
                .filter(Session::isPresent)
                .mapToLong(Session::leaseNanos)
                .max()
                .orElse(0);
    }

    /**
     * Whether all present sessions have at least the lease time of the freeze. That proves that they use it only if the
     * freeze is longer than each had before, because a session may leave part of its time unused for a watchdog.
     */
    public boolean isFreezeInForce() {
        return records.sessions().stream()
                .allMatch(each -> !each.isPresent()
                        || each.leaseNanos() >= records.controls().freezeNanos());
    }

    private ServiceStatus.Service describe(Service service, Scheduler scheduler) {
        String name = service.name();
        Claim held = records.holder(name);
        if (held == null) return withoutHolder(service, scheduler);
        Optional<LeaseHolder> holder = Optional.of(records.describe(held));
        Session session = records.sessionOf(held);
        Session target = records.session(service.target());
        String node = session.nodeName();
        if (!session.isPresent())
            return new ServiceStatus.Service(
                    name, State.FENCING, holder, "waits until the lease of " + node + " has expired");
        if (target != null)
            return new ServiceStatus.Service(
                    name, State.MOVING, holder, "stops on " + node + " to move to " + target.nodeName());
        if (held.sinceMillis() == 0)
            return new ServiceStatus.Service(name, State.STARTING, holder, "starts on " + node);
        String remark = scheduler
                .ban(name, session)
                .map(why -> "; " + why + ", but no other node can run it")
                .orElse("");
        return new ServiceStatus.Service(name, State.RUNNING, holder, "runs on " + node + remark);
    }

    private ServiceStatus.Service withoutHolder(Service service, Scheduler scheduler) {
        String name = service.name();
        List<Session> offering = records.queue(name).stream()
                .map(records::sessionOf)
                .distinct()
                .sorted(Comparator.comparing(Session::member))
                .toList();
        boolean hasFailed = !service.failures().isEmpty()
                && offering.stream()
                        .allMatch(each -> service.failures().containsKey(each.id())
                                || scheduler.ban(name, each).isPresent());
        String why = service.isNew()
                ? "waits up to 10 s for the other nodes to offer it"
                : offering.stream()
                        .map(each -> scheduler
                                .obstacle(name, each)
                                .orElseGet(() -> each.nodeName() + " cannot run all of " + scheduler.group(name)))
                        .collect(Collectors.joining("; "));
        return new ServiceStatus.Service(name, hasFailed ? State.FAILED : State.WAITING, Optional.empty(), why);
    }
}
