package org.quorate;

/**
 * The holder of a lock.
 *
 * @param node where it runs
 * @param fencingToken see {@link Lease#fencingToken}
 * @param data see {@link LockOptions#data(String)}
 */
public record LeaseHolder(NodeId node, long fencingToken, String data) {}
