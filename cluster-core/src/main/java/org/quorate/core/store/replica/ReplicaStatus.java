package org.quorate.core.store.replica;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.GroupMember;
import org.quorate.NodeId;
import org.quorate.StoreReplica;
import org.quorate.StoreReplica.State;

/**
 * What a replica knows about the store, for the administrator.
 *
 * @param store its id, or {@link DurableState#NO_STORE}
 * @param isWritable whether changes are possible
 * @param problem why they are not; empty if they are
 * @param replicas all known replicas in the order of their nodes
 * @param sequencer the node that orders the entries; empty if the ring does
 */
public record ReplicaStatus(
        UUID store, boolean isWritable, String problem, List<StoreReplica> replicas, Optional<NodeId> sequencer) {
    private static final String CONTINUE = "run 'quorate store continue' on the node with the highest version";
    private static final String START_OR_CONTINUE =
            "; start these nodes, or if their data is lost for good, " + CONTINUE;

    static ReplicaStatus of(
            Replica replica, @Nullable ViewSession session, Function<Collection<NodeId>, String> names) {
        boolean isWritable = session != null && session.isServing() && replica.requests.isAllowed();
        UUID store = session == null ? replica.log.store() : session.store();
        List<StoreReplica> replicas = replicas(replica, session);
        return new ReplicaStatus(
                store,
                isWritable,
                isWritable ? "" : problem(replica, session, replicas, names),
                replicas,
                session == null ? Optional.empty() : session.sequencer());
    }

    private static List<StoreReplica> replicas(Replica replica, @Nullable ViewSession session) {
        Agreement agreement = session == null ? null : session.agreement();
        SortedMap<UUID, NodeId> voters = voters(replica, agreement);
        List<StoreReplica> all = new ArrayList<>();
        SortedMap<UUID, NodeId> absent = new TreeMap<>(voters);
        if (agreement != null)
            for (Map.Entry<UUID, GroupMember> each : agreement.senders().entrySet()) {
                absent.remove(each.getKey());
                boolean isVoter = voters.containsKey(each.getKey());
                all.add(new StoreReplica(each.getValue().node(), isVoter, state(agreement, each.getKey())));
            }
        if (session != null)
            session.doubts()
                    .waiting()
                    .forEach((each, node) ->
                            all.add(new StoreReplica(node, absent.remove(each) != null, State.WAITING)));
        for (NodeId each : absent.values()) all.add(new StoreReplica(each, true, State.AWAY));
        all.sort(Comparator.comparing(StoreReplica::node));
        return List.copyOf(all);
    }

    private static State state(Agreement agreement, UUID replica) {
        if (!agreement.isStarted()) return State.WAITING;
        return agreement.isInStep(replica) ? State.CURRENT : State.CATCHING_UP;
    }

    private static String problem(
            Replica replica,
            @Nullable ViewSession session,
            List<StoreReplica> replicas,
            Function<Collection<NodeId>, String> names) {
        if (session == null)
            return replica.log.isBusy()
                    ? "this node's disk is full or too slow"
                    : "this node is not connected to the other replicas";
        if (!session.problem().isEmpty()) return session.problem();
        if (session.store().equals(DurableState.NO_STORE)) return withoutStore(replica, session, names);
        if (session.isServing()) return "this node is not quorate; see 'quorate quorum explain'";
        if (session.agreement().isStarted()) return "this node receives what it has missed";
        if (!session.otherStore().isEmpty()) return session.otherStore();
        if (!session.doubts().waiting().isEmpty() && !session.doubts().awaited().isEmpty())
            return inDoubt(replica, session, names);
        List<NodeId> away = replicas.stream()
                .filter(each -> each.isVoter() && each.state() == State.AWAY)
                .map(StoreReplica::node)
                .toList();
        List<NodeId> replaced = replicas.stream()
                .filter(each -> !each.isVoter() && away.contains(each.node()))
                .map(StoreReplica::node)
                .toList();
        List<NodeId> missing =
                away.stream().filter(each -> !replaced.contains(each)).toList();
        if (away.isEmpty()) return "the replicas are still comparing their logs";
        if (replaced.isEmpty())
            return "no majority of the replicas is connected; those of " + names.apply(away) + " are missing"
                    + START_OR_CONTINUE;
        return "the replicas of " + names.apply(replaced) + " are new, and the others are no majority"
                + (missing.isEmpty()
                        ? "; if the former data of these nodes is lost, " + CONTINUE
                        : " without those of " + names.apply(missing) + START_OR_CONTINUE);
    }

    /** Before an epoch, the voters are those of the newest log, which need not be that of this replica. */
    private static SortedMap<UUID, NodeId> voters(Replica replica, @Nullable Agreement agreement) {
        if (agreement == null) return replica.electorate().voters();
        if (agreement.isStarted()) return agreement.electorate().voters();
        LogEnd own = new LogEnd(replica.log.epoch(), replica.log.length());
        return agreement.reports().values().stream()
                .filter(report -> report.end().compareTo(own) > 0)
                .max(agreement::compare)
                .map(ReplicaMessage.Report::electorate)
                .orElseGet(replica::electorate)
                .voters();
    }

    private static String withoutStore(
            Replica replica, ViewSession session, Function<Collection<NodeId>, String> names) {
        Collection<NodeId> lost = session.doubts().waiting().values();
        if (lost.isEmpty() && replica.log.doubt().isEmpty())
            return "the cluster has no store yet; start all nodes, or run 'quorate store create' if some cannot have a replica";
        String what = replica.log.doubt().isEmpty()
                ? "the replicas of " + names.apply(new TreeSet<>(lost)) + " are lost"
                : "this node's replica is lost (" + replica.log.doubt() + ")";
        return what
                + ", and no connected node has another one; start a node that has, or else run 'quorate store create'"
                + " for an empty store and 'quorate store import' for a backup";
    }

    private static String inDoubt(Replica replica, ViewSession session, Function<Collection<NodeId>, String> names) {
        String what = session.isHeldBack()
                ? "this node's replica may have lost changes (" + replica.log.doubt() + ") and waits"
                : "the replicas of "
                        + names.apply(new TreeSet<>(session.doubts().waiting().values()))
                        + " may have lost changes and wait";
        return what + " for those of " + names.apply(session.doubts().awaited()) + START_OR_CONTINUE;
    }
}
