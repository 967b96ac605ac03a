package org.quorate;

import java.util.List;
import java.util.Optional;
import org.quorate.spi.QuorumState;

/**
 * A quorum decision: whether this node belongs to the partition that may act. Immutable.
 *
 * <pre>{@code
 * if (!node.isQuorate()) log.warn(node.quorum().explanation().text());
 * }</pre>
 *
 * <p>Only Quorate implements this interface.
 */
public interface Quorum {
    /** Whether this node may act. */
    boolean isQuorate();

    /** Returns the votes of the present members. */
    int presentVotes();

    /** Returns the votes that are needed. 0 if the quorum provider does not decide by votes. */
    int requiredVotes();

    /** Returns the votes of the whole cluster. */
    int expectedVotes();

    /** Returns the nodes of the node list that are not members, in ascending order. */
    List<Member> missing();

    /**
     * Returns the nodes that are kept out of the healthy majority's membership and why, ascending by node. Includes
     * this node if it is left out or waits. A change of this list alone is not reported to listeners.
     */
    default List<Exclusion> exclusions() {
        return List.of();
    }

    /**
     * Whether this node lacks quorum although the nodes with the missing votes run: it is left out, or their links are
     * up. Do not override the votes then, because these nodes may be quorate.
     */
    default boolean isWithinReach() {
        return false;
    }

    /** Returns one line for people: whether the node is quorate, and why. */
    String message();

    /** Explains the decision: which nodes are missing since when, and how to restore quorum. */
    QuorumExplanation explanation();

    /** Returns the state of this node's quorum device; empty if none is configured, or its options are invalid. */
    default Optional<QuorumDeviceStatus> device() {
        return state().device();
    }

    /** Returns the provider's own numbers, as {@code corosync-quorumtool} prints them. */
    QuorumState state();
}
