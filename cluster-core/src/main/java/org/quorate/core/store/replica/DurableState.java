package org.quorate.core.store.replica;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/**
 * What the disk of a replica holds, besides the data of the {@link StateMachine} at the checkpoint.
 *
 * @param store the id of the store, or {@link #NO_STORE}
 * @param replica the random id of this replica. It is created with the file, so a replaced disk is a new replica
 * @param epoch the view in which the log was confirmed last
 * @param checkpoint the last applied entry
 * @param first the position of the first entry in {@code log}; at most one above the checkpoint
 * @param log the newest entries, whether they are applied or not
 * @param confirmed how far the replicas had confirmed their logs, as far as this one knew at the checkpoint
 * @param doubt why this replica may have forgotten what it had confirmed; empty if nothing suggests that. Without a
 *     store: why the node's former replica was given up. It lasts until another epoch or store is written
 */
public record DurableState(
        UUID store,
        UUID replica,
        ViewId epoch,
        Checkpoint checkpoint,
        long first,
        List<LogEntry> log,
        SortedMap<UUID, LogEnd> confirmed,
        String doubt) {
    /** The store id of a replica that does not belong to a store yet. */
    public static final UUID NO_STORE = new UUID(0, 0);

    /** Takes a copy of the log; {@code confirmed} must not be changed. */
    public DurableState {
        log = List.copyOf(log);
    }

    /** Creates the state of a sound disk that knows nothing of other replicas. */
    public DurableState(UUID store, UUID replica, ViewId epoch, Checkpoint checkpoint, long first, List<LogEntry> log) {
        this(store, replica, epoch, checkpoint, first, log, Collections.emptySortedMap(), "");
    }

    /** Returns this state with another {@link #doubt}. */
    public DurableState withDoubt(String why) {
        return new DurableState(store, replica, epoch, checkpoint, first, log, confirmed, why);
    }

    /** Returns the state of a new, empty disk. */
    public static DurableState empty(UUID replica) {
        return new DurableState(NO_STORE, replica, ViewId.NONE, Checkpoint.START, 1, List.of());
    }

    /** Returns the position of the last entry. */
    public long length() {
        return first + log.size() - 1;
    }

    /** Returns a transaction that changes nothing. */
    public LogChange unchanged() {
        return new LogChange(store, epoch, checkpoint, first, length() + 1, List.of(), confirmed);
    }

    /** Returns what the disk holds after {@code change}. */
    public DurableState after(LogChange change) {
        List<LogEntry> entries = new ArrayList<>();
        for (long position = Math.max(first, change.first());
                position < Math.min(change.from(), length() + 1);
                position++) entries.add(log.get((int) (position - first)));
        entries.addAll(change.entries());
        boolean isSameEpoch = change.store().equals(store) && change.epoch().equals(epoch);
        return new DurableState(
                change.store(),
                replica,
                change.epoch(),
                change.checkpoint(),
                change.first(),
                entries,
                change.confirmed(),
                isSameEpoch ? doubt : "");
    }
}
