package org.quorate;

/**
 * Receives the changes of a part of the {@link ClusterStore}; see {@link ClusterStore#watch(String, StoreListener)}.
 *
 * <p>Applications implement this interface.
 */
@FunctionalInterface
public interface StoreListener {
    /** Called for each change, in order. Exceptions are logged and otherwise ignored. */
    void onChange(StoreChange change);
}
