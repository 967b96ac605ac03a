package org.quorate.spi;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.NodeId;
import org.quorate.QuorumDeviceStatus;

/**
 * The decision of a quorum provider, with its numbers.
 *
 * <pre>{@code
 * QuorumState.builder(total >= 3, total + " of 5 votes, 3 needed")
 *         .expectedVotes(5).totalVotes(total).quorum(3).votes(votes).build();
 * }</pre>
 *
 * @param isQuorate whether this node belongs to the partition that may act
 * @param expectedVotes votes that this node expects in the whole cluster
 * @param highestExpected highest expected votes of all members
 * @param totalVotes votes of the present members
 * @param quorum required votes; 0 if the {@link #basis} is {@link Basis#RULE}
 * @param flags enabled features and whether the node is quorate, in the order of {@link Flag}
 * @param votes every node that the provider knows, present or absent, ascending by id
 * @param message why the node is quorate or not, with the missing nodes
 * @param basis how the provider decides
 * @param deviceVotes votes of the quorum device within the expected votes; 0 if none is configured
 * @param device the state of this node's quorum device; empty if it runs none
 */
public record QuorumState(
        boolean isQuorate,
        int expectedVotes,
        int highestExpected,
        int totalVotes,
        int quorum,
        Set<Flag> flags,
        List<NodeVotes> votes,
        String message,
        Basis basis,
        int deviceVotes,
        Optional<QuorumDeviceStatus> device) {

    /** The state before the first decision. */
    public static final QuorumState UNKNOWN =
            builder(false, "no membership has been formed yet").build();

    /** Copies the collections. */
    public QuorumState {
        flags = Set.copyOf(flags);
        votes = List.copyOf(votes);
    }

    /**
     * Creates a builder. The numbers are 0 by default, and the provider decides by {@link Basis#VOTES}.
     *
     * @param quorate whether this node belongs to the partition that may act
     * @param message why, with the missing nodes
     */
    public static Builder builder(boolean quorate, String message) {
        return new Builder(quorate, message);
    }

    /** Returns a copy with the state of the quorum device. */
    public QuorumState withDevice(QuorumDeviceStatus status) {
        return new QuorumState(
                isQuorate,
                expectedVotes,
                highestExpected,
                totalVotes,
                quorum,
                flags,
                votes,
                message,
                basis,
                deviceVotes,
                Optional.of(status));
    }

    /** Returns one line for people: whether the node is quorate, and why. */
    public String summary() {
        return (isQuorate ? "Quorate: " : "Not quorate: ") + message;
    }

    /** How a provider decides. */
    public enum Basis {
        /** The votes of the members must reach the quorum. */
        VOTES,
        /** All expected votes must be present once, because of {@code wait_for_all}. */
        ALL_TOGETHER,
        /** The provider uses its own rule, not votes. */
        RULE
    }

    /** The values of the status line {@code Flags:}, in the order in which Corosync prints them. */
    public enum Flag {
        /** Two-node mode is on. */
        TWO_NODE("2Node"),
        /** This node is quorate. */
        QUORATE("Quorate"),
        /** The option wait_for_all is on. Does not mean that this node is waiting. */
        WAIT_FOR_ALL("WaitForAll"),
        /** last_man_standing is on. */
        LAST_MAN_STANDING("LastManStanding"),
        /** auto_tie_breaker is on. */
        AUTO_TIE_BREAKER("AutoTieBreaker"),
        /** allow_downscale is on. */
        ALLOW_DOWNSCALE("AllowDownscale"),
        /** A quorum device is registered on this node. */
        QDEVICE("Qdevice");

        private final String word;

        Flag(String word) {
            this.word = word;
        }

        /** Returns the name that Corosync's tools print. */
        public String word() {
            return word;
        }
    }

    /**
     * The votes of one node.
     *
     * @param node its id
     * @param votes zero or more
     * @param expectedVotes votes that this node expects, as it announced; 0 if unknown
     * @param state member, absent, or leaving
     * @param device what the node has announced about its quorum device
     */
    public record NodeVotes(NodeId node, int votes, int expectedVotes, NodeState state, Set<DeviceFlag> device) {
        /** Copies the set. */
        public NodeVotes {
            device = Set.copyOf(device);
        }

        /** Creates the votes of a node without a quorum device. */
        public NodeVotes(NodeId node, int votes, int expectedVotes, NodeState state) {
            this(node, votes, expectedVotes, state, Set.of());
        }
    }

    /** The values of the status column {@code Qdevice}. */
    public enum DeviceFlag {
        /** The node runs a client of the device. */
        REGISTERED,
        /** That client reports in time. */
        ALIVE,
        /** The device votes for the node. */
        VOTING,
        /** The device's vote alone makes the node's partition quorate. */
        MASTER_WINS
    }

    /** The state of a node from the quorum provider's view. */
    public enum NodeState {
        /** In the current membership. */
        MEMBER,
        /** Known but absent. */
        DEAD,
        /** Has announced that it will leave. */
        LEAVING
    }

    /** Builds a state. The components of {@link QuorumState} describe the values. Not thread-safe. */
    public static final class Builder {
        private final boolean quorate;
        private final String message;
        private int expectedVotes;
        private int highestExpected;
        private int totalVotes;
        private int quorum;
        private final Set<Flag> flags = EnumSet.noneOf(Flag.class);
        private List<NodeVotes> votes = List.of();
        private Basis basis = Basis.VOTES;
        private int deviceVotes;

        private Builder(boolean quorate, String message) {
            this.quorate = quorate;
            this.message = message;
            if (quorate) flags.add(Flag.QUORATE);
        }

        /** Sets the votes that this node expects in the whole cluster, and {@link #highestExpected} to the same. */
        public Builder expectedVotes(int expected) {
            expectedVotes = expected;
            highestExpected = expected;
            return this;
        }

        /** Sets the highest expected votes of all members. */
        public Builder highestExpected(int highest) {
            highestExpected = highest;
            return this;
        }

        /** Sets the votes of the present members. */
        public Builder totalVotes(int total) {
            totalVotes = total;
            return this;
        }

        /** Sets the required votes. */
        public Builder quorum(int required) {
            quorum = required;
            return this;
        }

        /** Adds enabled features. {@link Flag#QUORATE} is set automatically. */
        public Builder flags(Set<Flag> enabled) {
            flags.addAll(enabled);
            return this;
        }

        /** Sets the votes of every known node, ascending by id. */
        public Builder votes(List<NodeVotes> byNode) {
            votes = byNode;
            return this;
        }

        /** Sets how the provider decides. */
        public Builder basis(Basis how) {
            basis = how;
            return this;
        }

        /** Sets the votes of the quorum device within the expected votes. */
        public Builder deviceVotes(int device) {
            deviceVotes = device;
            return this;
        }

        /** Creates the state. */
        public QuorumState build() {
            return new QuorumState(
                    quorate,
                    expectedVotes,
                    highestExpected,
                    totalVotes,
                    quorum,
                    flags,
                    votes,
                    message,
                    basis,
                    deviceVotes,
                    Optional.empty());
        }
    }
}
