package org.quorate.core.join.wire;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The links that a joining node tests before its admission: every link to every member.
 *
 * @param key 32 random bytes that authenticate the packets of both sides, used for one join
 * @param ports the UDP port of each link on the joining node, and on members without a port of their own
 * @param members all nodes of the cluster
 */
public record ProbePlan(Secret key, SortedMap<Integer, Integer> ports, List<Member> members) {
    /** The length of the key in bytes. */
    public static final int KEY_BYTES = 32;

    public ProbePlan {
        ports = Collections.unmodifiableSortedMap(new TreeMap<>(ports));
        members = List.copyOf(members);
    }

    /**
     * A node of the cluster.
     *
     * @param name the name in the configuration
     * @param nodeId the ID
     * @param addresses the addresses by link
     * @param port its UDP port if the nodes are listed under placeholders; otherwise 0
     */
    public record Member(String name, int nodeId, SortedMap<Integer, String> addresses, int port) {
        /** Creates a member that uses the ports of the links. */
        public Member(String name, int nodeId, SortedMap<Integer, String> addresses) {
            this(name, nodeId, addresses, 0);
        }

        public Member {
            addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        }
    }
}
