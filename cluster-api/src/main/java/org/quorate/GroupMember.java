package org.quorate;

/**
 * A member of a group.
 *
 * @param node its node
 * @param id unique on its node within the group: the process id of a C program
 */
public record GroupMember(NodeId node, int id) implements Comparable<GroupMember> {
    /** Returns node and id, such as {@code 2:4711}. */
    @Override
    public String toString() {
        return node + ":" + Integer.toUnsignedString(id);
    }

    @Override
    public int compareTo(GroupMember other) {
        int byNode = node.compareTo(other.node);
        return byNode != 0 ? byNode : Integer.compareUnsigned(id, other.id);
    }

    // Called for each packet. The generated methods are slow until they are compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof GroupMember that && id == that.id && node.equals(that.node);
    }

    @Override
    public int hashCode() {
        return 31 * node.hashCode() + id;
    }
}
