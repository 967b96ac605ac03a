package org.quorate.core.join.wire;

import java.util.Collections;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes the node that wants to join. The member checks all of it and trusts nothing.
 *
 * @param name the name of the new node
 * @param hostName the full host name for the certificate; empty if there is none
 * @param certificateRequest a PKCS#10 request with the node's public key, DER in Base64
 * @param links numeric addresses by link
 * @param address the only address, if its link is not given; empty if {@code links} are given
 * @param nodeId the requested ID; empty for the lowest free one
 * @param votes the requested votes; empty for 1
 * @param api the version of the join protocol
 * @param software the version of the software
 * @param force whether to replace an existing node of this name with the same ID and votes
 */
public record Applicant(
        String name,
        String hostName,
        String certificateRequest,
        SortedMap<Integer, String> links,
        String address,
        OptionalInt nodeId,
        OptionalInt votes,
        int api,
        String software,
        boolean force) {
    public Applicant {
        links = Collections.unmodifiableSortedMap(new TreeMap<>(links));
    }

    /** Returns the same request as another attempt of a node that is listed already, which keeps its votes. */
    public Applicant again() {
        return new Applicant(
                name, hostName, certificateRequest, links, address, nodeId, OptionalInt.empty(), api, software, true);
    }

    /** Returns a copy with another value of {@code force}. */
    public Applicant withForce(boolean replaces) {
        return new Applicant(
                name, hostName, certificateRequest, links, address, nodeId, votes, api, software, replaces);
    }
}
