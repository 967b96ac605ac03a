package org.quorate.core.protocol.health;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The other listed nodes, ascending. */
final class Peers {
    private List<Peer> all = List.of();

    List<Peer> all() {
        return all;
    }

    /** Follows a new node list. Reports of the former one cannot be read any more. */
    void list(Roster roster) {
        List<Peer> next = new ArrayList<>();
        for (int id : roster.idsOf(~roster.self)) {
            Peer known = find(id);
            Peer peer = known == null ? new Peer(id) : known;
            peer.set = roster.setOf(id);
            peer.report = null;
            if (!peer.isPlain) peer.suspendsUntilNanos = HealthTimers.NEVER;
            next.add(peer);
        }
        all = next;
    }

    @Nullable
    Peer find(int id) {
        for (Peer peer : all) if (peer.id == id) return peer;
        return null;
    }

    List<Peer> in(long set) {
        List<Peer> some = new ArrayList<>();
        for (Peer peer : all) if ((peer.set & set) != 0) some.add(peer);
        return some;
    }

    long where(Predicate<Peer> test) {
        long set = 0;
        for (Peer peer : all) if (test.test(peer)) set |= peer.set;
        return set;
    }

    /** Returns those whose last report has one of these flags. */
    long with(int flag) {
        return where(peer -> peer.has(flag));
    }
}
