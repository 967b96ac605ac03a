package org.quorate.core.files;

import java.util.Optional;
import org.quorate.ClusterStore;
import org.quorate.NodeId;
import org.quorate.StoreEntry;
import org.quorate.StoreSnapshot;
import org.quorate.Transaction;

/**
 * The configuration that all nodes share, as it is in the store. Every change replaces the roster, so its version in
 * the store is that of the configuration.
 *
 * @param storeVersion the version of the store in which it was committed; 0 for a change that is not committed yet
 * @param author the node that made the change
 * @param text corosync.conf
 * @param roster the text of the {@link Roster}
 * @param sealedKey the key that goes with it, if it was ever replaced by a change
 */
public record CommittedConfig(
        long storeVersion, Optional<NodeId> author, String text, String roster, Optional<SealedKey> sealedKey) {
    private static final String CONF = ClusterStore.CLUSTER + "/corosync.conf";
    private static final String ROSTER = ClusterStore.CLUSTER + "/roster.json";
    private static final String KEY = ClusterStore.CLUSTER + "/authkey";

    /**
     * A secret key that only the nodes can read.
     *
     * @param id {@link Digests#ofKey} of the key
     * @param envelope the key, encrypted for the certificate of each node, in Base64
     */
    public record SealedKey(String id, String envelope) {
        @Override
        public String toString() {
            return "sealed key " + id;
        }
    }

    /** Returns the configuration in a version of the store; empty before the first change. */
    public static Optional<CommittedConfig> in(StoreSnapshot store) {
        Optional<StoreEntry> roster = store.get(ROSTER);
        Optional<StoreEntry> conf = store.get(CONF);
        if (roster.isEmpty() || conf.isEmpty()) return Optional.empty();
        Optional<SealedKey> key = store.get(KEY).map(StoreEntry::text).map(text -> {
            int space = text.indexOf(' ');
            return new SealedKey(text.substring(0, Math.max(0, space)), text.substring(space + 1));
        });
        StoreEntry changed = roster.get();
        return Optional.of(new CommittedConfig(
                changed.version(), changed.writer(), conf.get().text(), changed.text(), key));
    }

    /** Returns the transaction that puts this in the place of {@code former}. */
    public Transaction replacing(Optional<CommittedConfig> former) {
        Transaction change = former.isPresent()
                ? Transaction.begin().ifVersion(ROSTER, former.get().storeVersion())
                : Transaction.begin().ifAbsent(ROSTER);
        change = change.put(CONF, text).put(ROSTER, roster);
        if (sealedKey.isPresent())
            return change.put(KEY, sealedKey.get().id() + " " + sealedKey.get().envelope());
        return former.isPresent() && former.get().sealedKey().isPresent() ? change.delete(KEY) : change;
    }
}
