package org.quorate.console;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterConfig;
import org.quorate.ClusterStore;
import org.quorate.NodeConfig;
import org.quorate.NodeId;
import org.quorate.StoreSnapshot;

/** Writes each new version of the configuration to the {@link ActivityLog}, wherever it was made. Thread-safe. */
final class ConfigActivity {
    static final String PATH = ClusterStore.CLUSTER + "/corosync.conf";

    private static final int MAX_PENDING = 64;
    private static final String ARBITER = "device.net.host";

    private final ActivityLog log;

    /** The authors of versions that are in the store, but not in the log yet. */
    private final NavigableMap<Long, Optional<NodeId>> pending = new TreeMap<>();

    private @Nullable ClusterConfig logged;

    ConfigActivity(ActivityLog log) {
        this.log = log;
    }

    /** Notes the author of the version in {@code store}. */
    synchronized void stored(StoreSnapshot store) {
        store.get(PATH)
                .ifPresent(entry -> Preview.version(entry.text()).ifPresent(version -> {
                    if (logged == null || version > logged.configVersion()) pending.put(version, entry.writer());
                }));
        if (pending.size() > MAX_PENDING) pending.pollFirstEntry();
    }

    synchronized boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Logs the versions up to that of {@code running}. The first call only notes the present state. */
    synchronized void update(ClusterConfig running) {
        ClusterConfig before = logged;
        logged = running;
        Map<Long, Optional<NodeId>> reached = pending.headMap(running.configVersion(), true);
        if (before != null && before.configVersion() != running.configVersion()) {
            reached.putIfAbsent(running.configVersion(), Optional.empty());
            reached.forEach((version, author) -> {
                Optional<String> name = author.map(id -> running.node(id)
                        .or(() -> before.node(id))
                        .map(NodeConfig::displayName)
                        .orElse("node " + id));
                List<String> changes = version == running.configVersion() ? changes(before, running) : List.of();
                log.add(
                        "change",
                        Severity.INFO,
                        name.orElse(""),
                        "Configuration version " + version
                                + (changes.isEmpty() ? "" : ": " + String.join(", ", changes)),
                        name.map(it -> "made on " + it).orElse("read from corosync.conf"));
            });
        }
        reached.clear();
    }

    private static List<String> changes(ClusterConfig before, ClusterConfig after) {
        List<String> changes = new ArrayList<>();
        for (NodeConfig each : before.nodes())
            if (after.node(each.id()).isEmpty()) changes.add("removed " + each.displayName());
        for (NodeConfig each : after.nodes()) {
            NodeConfig former = before.node(each.id()).orElse(null);
            if (former == null) changes.add("added " + each.displayName());
            else if (former.votes() != each.votes()) changes.add("changed the votes of " + each.displayName());
            else if (former.addresses().keySet().equals(each.addresses().keySet())
                    && !former.addresses().equals(each.addresses())) changes.add("moved " + each.displayName());
        }
        String arbiter = after.quorumOptions().get(ARBITER);
        if (differ(
                before,
                after,
                config -> Optional.ofNullable(config.quorumOptions().get(ARBITER))))
            changes.add(arbiter == null ? "removed the quorum device" : "set up the quorum device " + arbiter);
        else if (differ(before, after, ClusterConfig::quorumOptions)) changes.add("changed the quorum options");
        if (differ(before, after, ClusterConfig::links)) changes.add("changed the links");
        if (differ(
                before,
                after,
                config -> List.of(config.totem().token(), config.totem().tokenCoefficient())))
            changes.add("changed the token timeout");
        if (differ(before, after, ClusterConfig::crypto)) changes.add("changed the encryption");
        return changes;
    }

    private static boolean differ(ClusterConfig before, ClusterConfig after, Function<ClusterConfig, Object> part) {
        return !part.apply(before).equals(part.apply(after));
    }
}
