package org.quorate.core.store.lease;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.LeaseHolder;
import org.quorate.StoreEntry;
import org.quorate.core.store.lease.LeaseCodec.Reader;
import org.quorate.core.store.lease.LeaseCodec.Writer;
import org.quorate.core.store.tree.Tree;

/**
 * The sessions, claims and services, with indexes. Each record is also an entry of the tree below {@link Tree#LEASES},
 * so it is stored, transferred and compared like all other data.
 */
final class LeaseRecords {
    private static final String LAST_TOKEN = Tree.LEASES + "/last-token";
    private static final String CONTROLS = Tree.LEASES + "/controls";
    private static final String SESSIONS = Tree.LEASES + "/sessions";
    private static final String WAITING = Tree.LEASES + "/waiting";
    private static final String SERVICES = Tree.LEASES + "/services";

    private final SortedMap<Long, Session> sessions = new TreeMap<>();
    private final SortedMap<Claim.Id, Claim> claims = new TreeMap<>();
    private final SortedMap<String, Claim> holders = new TreeMap<>();
    private final Map<String, SortedMap<Long, Claim>> queues = new HashMap<>();
    private final SortedMap<String, Service> services = new TreeMap<>();
    private Controls controls = Controls.NONE;
    private long lastToken;
    private long bytes;
    private LeaseChange change = new LeaseChange();

    /** Reads the records of a tree. */
    LeaseRecords(Tree tree) {
        load(tree.get(LAST_TOKEN).stream(), Reader::number, token -> lastToken = token);
        load(tree.get(CONTROLS).stream(), Reader::controls, this::put);
        load(tree.walk(SESSIONS), Reader::session, this::put);
        load(tree.walk(SERVICES), Reader::service, this::put);
        load(Stream.concat(tree.walk(WAITING), tree.walk(Tree.HELD)), Reader::claim, this::put);
        change = new LeaseChange();
    }

    private static <T> void load(Stream<StoreEntry> entries, Function<Reader, T> record, Consumer<T> action) {
        entries.forEach(entry -> action.accept(LeaseCodec.decode(entry.value(), record)
                .orElseThrow(() -> new ClusterException(
                        Code.INCOMPATIBLE,
                        "this release cannot read the store's entry " + entry.path() + "; update this node"))));
    }

    /** Returns what has changed since the last call. */
    LeaseChange takeChange() {
        LeaseChange taken = change;
        change = new LeaseChange();
        return taken;
    }

    Controls controls() {
        return controls;
    }

    long lastToken() {
        return lastToken;
    }

    /** Returns the size of all names, data and placement options. */
    long bytes() {
        return bytes;
    }

    Collection<Session> sessions() {
        return sessions.values();
    }

    @Nullable
    Session session(long id) {
        return sessions.get(id);
    }

    Session sessionOf(Claim claim) {
        return requireNonNull(sessions.get(claim.session()));
    }

    int claimCount() {
        return claims.size();
    }

    @Nullable
    Claim claim(Claim.Id id) {
        return claims.get(id);
    }

    /** Returns a copy of the claims of a session. */
    List<Claim> claimsOf(long session) {
        return claims.tailMap(new Claim.Id(session, Long.MIN_VALUE)).values().stream()
                .takeWhile(claim -> claim.session() == session)
                .toList();
    }

    Collection<Claim> holders() {
        return holders.values();
    }

    @Nullable
    Claim holder(String name) {
        return holders.get(name);
    }

    LeaseHolder describe(Claim held) {
        return new LeaseHolder(
                sessionOf(held).member().node(), held.token(), held.terms().data());
    }

    /** Returns the waiting claims of a lock in their order. */
    Collection<Claim> queue(String name) {
        return queues.getOrDefault(name, Collections.emptySortedMap()).values();
    }

    Collection<Service> services() {
        return services.values();
    }

    @Nullable
    Service service(String name) {
        return services.get(name);
    }

    void put(Controls changed) {
        controls = changed;
        write(CONTROLS, new Writer().controls(changed));
    }

    void put(Session session) {
        sessions.put(session.id(), session);
        write(path(session), new Writer().session(session));
    }

    void remove(Session session) {
        sessions.remove(session.id());
        change.fenced().add(session.member().node());
        delete(path(session));
    }

    void put(Service service) {
        Service old = services.put(service.name(), service);
        if (service.equals(old)) return;
        bytes += size(service) - (old == null ? 0 : size(old));
        write(path(service), new Writer().service(service));
    }

    void remove(Service service) {
        services.remove(service.name());
        bytes -= size(service);
        delete(path(service));
    }

    private static int size(Service service) {
        return new Writer().service(service).bytes().length;
    }

    void put(Claim claim) {
        Claim old = claims.get(claim.id());
        if (old != null) remove(old);
        claims.put(claim.id(), claim);
        bytes += claim.terms().bytes();
        change.claims().add(claim.id());
        write(path(claim), new Writer().claim(claim));
        if (!claim.isHeld()) {
            queues.computeIfAbsent(claim.name(), name -> new TreeMap<>()).put(claim.position(), claim);
            return;
        }
        holders.put(claim.name(), claim);
        change.holders().put(claim.name(), Optional.of(describe(claim)));
        lastToken = Math.max(lastToken, claim.token());
        write(LAST_TOKEN, new Writer().numbers(lastToken));
    }

    void remove(Claim claim) {
        claims.remove(claim.id());
        bytes -= claim.terms().bytes();
        change.claims().add(claim.id());
        delete(path(claim));
        if (claim.isHeld()) {
            holders.remove(claim.name());
            change.holders().put(claim.name(), Optional.empty());
            return;
        }
        SortedMap<Long, Claim> queue = requireNonNull(queues.get(claim.name()));
        queue.remove(claim.position());
        if (queue.isEmpty()) queues.remove(claim.name());
    }

    private void write(String path, Writer value) {
        change.entries().put(path, Optional.of(value.bytes()));
    }

    private void delete(String path) {
        change.entries().put(path, Optional.empty());
    }

    private static String path(Session session) {
        return SESSIONS + "/" + Long.toHexString(session.id());
    }

    private static String path(Service service) {
        return SERVICES + "/" + service.id();
    }

    private static String path(Claim claim) {
        return claim.isHeld() ? Tree.heldPath(claim.token()) : WAITING + "/" + claim.position();
    }
}
