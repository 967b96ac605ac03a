package org.quorate.core.store.tree;

import org.quorate.ClusterException.Code;

/** The result of a command; the same on all replicas. */
public sealed interface Outcome {
    /** Everything was changed. */
    record Applied(Tree tree) implements Outcome {}

    /**
     * Nothing was changed.
     *
     * @param code {@link Code#CONFLICT}, {@link Code#NOT_FOUND}, {@link Code#REFUSED} or {@link Code#STORE_FULL}
     * @param path the entry that prevents the change; empty for the whole store
     * @param message for the caller; with both versions if the entry has another one than required
     */
    record Refused(Code code, String path, String message) implements Outcome {}
}
