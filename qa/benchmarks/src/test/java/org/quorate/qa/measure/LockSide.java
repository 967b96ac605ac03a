package org.quorate.qa.measure;

import java.util.concurrent.Callable;

/** Three nodes of one of the lock services that are compared, on the loopback. Thread-safe. */
interface LockSide {
    int NODES = 3;

    /** Returns the node, counted from 0, where one client is served best: the leader if there is one. */
    int bestNode();

    /** Returns a client for one thread. A call waits for the lock; closing its result waits for the release. */
    Callable<AutoCloseable> lockClient(int node, String name);
}
