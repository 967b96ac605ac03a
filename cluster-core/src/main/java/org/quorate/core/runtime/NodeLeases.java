package org.quorate.core.runtime;

import java.util.Map;
import java.util.Optional;
import org.quorate.ClusterConfig;
import org.quorate.LeaderElection;
import org.quorate.LockOptions;
import org.quorate.LockService;
import org.quorate.ServiceAdmin;
import org.quorate.SingletonOptions;
import org.quorate.SingletonService;
import org.quorate.SingletonTask;

/** The locks, elections and singletons of a node, as {@link org.quorate.ClusterManager} offers them. Thread-safe. */
public interface NodeLeases extends AutoCloseable {
    LockService locks();

    LeaderElection election(String name, LockOptions options);

    SingletonService singleton(String name, SingletonOptions options, SingletonTask task);

    ServiceAdmin services();

    /** Returns the counters. On the event loop. */
    Map<String, Long> counters();

    /** Returns why this node's lease time would be too short in {@code config}; empty if it would not. */
    Optional<String> problemIn(ClusterConfig config);

    /** Whether this node holds a lock or waits for one, also for an election or a service. */
    boolean hasRequests();

    /** Whether a holder has declared how long it needs to stop. */
    boolean hasDeclaredStopTime();

    /**
     * Rejects further requests, asks all holders to stop, and waits for those that have declared a stop time, at most that
     * long. Several threads may call this.
     */
    void stopHolders();

    /** Stops the holders and gives their locks back, before the store is closed. Blocks up to 2 s. Idempotent. */
    @Override
    void close();
}
