package org.quorate.spi;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The store as a {@link org.quorate.StoreMirror} reads it. A process without a node implements this, as
 * {@code quorate store mirror} does with the agent's socket. The mirror calls one method at a time, and repeats what has
 * thrown an exception after a second.
 */
public interface MirrorSource {
    /**
     * Starts to follow the entry at {@code path} and everything below it.
     *
     * @param changed to be run, on any thread, when the watch has its first content, has new content, or has broken
     */
    Watch watch(String path, Runnable changed);

    /**
     * Completes when a new watch will have every change that was complete before this call. Fails after a timeout if a
     * majority of the replicas is missing.
     */
    CompletableFuture<?> catchUp();

    /**
     * Returns the {@linkplain org.quorate.StoreStatus#id id of the store}. Without one, the default, a mirror deletes all
     * its files only if one watch has seen the mirrored entry and then its deletion.
     */
    default CompletableFuture<Optional<UUID>> storeId() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** A running watch. */
    interface Watch extends AutoCloseable {
        /** Returns the newest content; empty until the first has arrived. Throws if the watch has broken. */
        Optional<Content> read();

        /** Ends the watch. */
        @Override
        void close();
    }

    /**
     * The watched entries in one version. Neither side changes the map or its values.
     *
     * @param version the version of the store; 0 if the replica has no data
     * @param entries the value at each path of the store; empty for a directory
     */
    record Content(long version, Map<String, Optional<byte[]>> entries) {}
}
