package org.quorate.qa.measure;

/** Three nodes of one of the stores that are compared, on the loopback. Thread-safe. */
interface StoreSide extends AutoCloseable {
    int NODES = 3;

    /** Returns the node, counted from 0, where one writer is served best: the leader if the store has one. */
    int bestNode();

    /** Writes a value through a node. Returns when the change is complete. */
    void put(int node, String path, byte[] value) throws Exception;

    @Override
    void close();
}
