package org.quorate;

/**
 * The id of a node: 1 to 65535, unique in its cluster and never reused.
 *
 * <p>Source: corosync.conf(5) nodeid; the upper limit is that of knet's 16-bit host id.
 *
 * @param value 1..65535
 */
public record NodeId(int value) implements Comparable<NodeId> {
    /** Largest node id. */
    public static final int MAX = 65_535;

    /** Checks the range. */
    public NodeId {
        if (value < 1 || value > MAX) throw new IllegalArgumentException("node id " + value + " is not in 1.." + MAX);
    }

    /** Returns the node id {@code value}. */
    public static NodeId of(int value) {
        return new NodeId(value);
    }

    @Override
    public int compareTo(NodeId other) {
        return Integer.compare(value, other.value);
    }

    /** Returns the number in decimal. */
    @Override
    public String toString() {
        return Integer.toString(value);
    }

    // Called for each packet. The generated methods are slow until they are compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof NodeId that && value == that.value;
    }

    @Override
    public int hashCode() {
        return value;
    }
}
