package org.quorate;

/**
 * The quorum device of one node: its connection to the arbiter, and the arbiter's vote.
 *
 * @param address host and TCP port of the arbiter, such as {@code 10.0.0.9:5403}
 * @param algorithm {@code ffsplit}, {@code lms}, {@code 2nodelms} or {@code test}
 * @param tieBreaker {@code lowest}, {@code highest} or a node id
 * @param isConnected whether the arbiter has accepted this node
 * @param isSecure whether that connection uses TLS
 * @param vote what the device does with its votes
 * @param heuristics the last result of this node's heuristics
 * @param message one line for people: the vote, or why there is no connection and what to do
 */
public record QuorumDeviceStatus(
        String address,
        String algorithm,
        String tieBreaker,
        boolean isConnected,
        boolean isSecure,
        Vote vote,
        HeuristicsResult heuristics,
        String message) {

    /** What the device does with its votes. */
    public enum Vote {
        /** They count for this node's partition. */
        GRANTED,
        /** They do not count here: the arbiter has refused them, or is not connected. */
        WITHHELD,
        /** The arbiter has not decided yet. */
        PENDING
    }

    /** The result of the checks by which the arbiter chooses between two equal partitions. */
    public enum HeuristicsResult {
        /** There are no heuristics, or they have not run yet. */
        NONE,
        /** All have passed in time. */
        PASS,
        /** At least one has failed or was late. */
        FAIL
    }
}
