package org.quorate.core.store;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.Registration;
import org.quorate.StoreChange;
import org.quorate.StoreListener;
import org.quorate.core.runtime.Callbacks;
import org.quorate.core.store.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the changes of the tree to the application's listeners. There is no queue: a watch keeps the last version that
 * it has delivered and finds the next one in the {@link TreeHistory}. If that is gone, because the listeners are slow,
 * the changes are merged into one. Thread-safe.
 */
final class Watches {
    /** Maximum number of watches. */
    static final int MAX_WATCHES = 1024;
    /** Versions that are delivered before other callbacks have their turn. */
    private static final int BATCH = 64;

    private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

    private final TreeHistory history;
    private final Callbacks callbacks;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isQueued = new AtomicBoolean();
    private final LongAdder merged = new LongAdder();
    private volatile @Nullable ClusterException stopped;

    Watches(TreeHistory history, Callbacks callbacks) {
        this.history = history;
        this.callbacks = callbacks;
    }

    /** Returns how often changes were merged. */
    long merged() {
        return merged.sum();
    }

    /**
     * Adds a watch.
     *
     * @param afterVersion the version after which it continues; empty to begin with all present entries
     */
    Registration add(String path, OptionalLong afterVersion, StoreListener listener) {
        Watch watch = new Watch(path, afterVersion, listener);
        ClusterException why = stopped;
        if (why != null) throw why;
        synchronized (watches) {
            if (watches.size() >= MAX_WATCHES)
                throw new ClusterException(
                        Code.QUEUE_FULL, "this node already has " + MAX_WATCHES + " watches; close some of them");
            watches.add(watch);
        }
        changed();
        return watch;
    }

    /** Accepts no more watches. */
    void stop(ClusterException why) {
        stopped = why;
    }

    /** Called when there is a new version. */
    void changed() {
        if (!watches.isEmpty() && isQueued.compareAndSet(false, true)) callbacks.postAlways(this::deliver);
    }

    private void deliver() {
        isQueued.set(false);
        boolean isDone = true;
        for (Watch watch : watches) isDone &= watch.deliver();
        if (!isDone) changed();
    }

    private final class Watch implements Registration {
        private final String path;
        private final OptionalLong afterVersion;
        private final StoreListener listener;
        private volatile boolean closed;
        private @Nullable Tree last; // confined to callbacks

        Watch(String path, OptionalLong afterVersion, StoreListener listener) {
            this.path = path;
            this.afterVersion = afterVersion;
            this.listener = listener;
        }

        /** Delivers some versions. Returns whether there are no more. */
        boolean deliver() {
            if (last == null) begin();
            for (int i = 0; i < BATCH; i++) {
                Tree before = last;
                Tree newest = history.newest();
                if (before == null || before == newest) return true;
                Optional<Tree> next = history.after(before);
                Tree now = next.orElse(newest);
                last = now;
                // the data of another store may have a lower version
                if (now.version() < before.version()) call(TreeChange.all(now, path));
                else callIfChanged(TreeChange.between(before.entry(path), now, path, next.isEmpty()));
            }
            return false;
        }

        private void begin() {
            Optional<Tree> known = afterVersion.isEmpty() ? Optional.empty() : history.at(afterVersion.getAsLong());
            last = known.orElseGet(history::newest);
            if (known.isEmpty()) call(TreeChange.all(last, path));
        }

        private void callIfChanged(TreeChange change) {
            if (change.differences().isEmpty()) return;
            if (change.isMerged()) merged.increment();
            call(change);
        }

        private void call(StoreChange change) {
            if (closed) return;
            try {
                listener.onChange(change);
            } catch (RuntimeException | Error thrown) {
                LOG.warn("a listener of the store threw an exception at version {}", change.version(), thrown);
            }
        }

        @Override
        public void close() {
            closed = true;
            watches.remove(this);
        }
    }
}
