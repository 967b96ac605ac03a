/**
 * The API for applications. {@link org.quorate.ClusterManager} is this process as a running node of a cluster. It knows
 * the {@link org.quorate.View members} and whether this node may act ({@link org.quorate.Quorum}).
 * {@link org.quorate.Group} delivers messages in one order to all members, {@link org.quorate.RequestGroup} adds
 * requests and replies, and {@link org.quorate.ClusterAdmin} changes the cluster at run time.
 *
 * <p>{@link org.quorate.ClusterStore} keeps small values on all nodes. {@link org.quorate.LockService}, {@link
 * org.quorate.LeaderElection} and {@link org.quorate.SingletonService} let one node at a time do something. An {@link
 * org.quorate.Arbiter} gives a cluster of two nodes its third vote.
 */
@NullMarked
package org.quorate;

import org.jspecify.annotations.NullMarked;
