package org.quorate.core.join.server;

import java.util.List;
import java.util.SortedMap;

/**
 * The keys of the cluster's nodes. A signature of the cluster's authority does not prove membership, because every node
 * can sign. A renewed certificate has the same key. Thread-safe.
 */
public interface CertificateRegistry {
    /**
     * Returns the fingerprints of the nodes' public keys by node name: SHA-256, pairs of upper-case hexadecimal digits
     * with colons between them.
     */
    SortedMap<String, String> keys();

    /**
     * Returns the fingerprints of removed nodes' keys, or of their certificates if an older version removed them. Does
     * not contain the key of a node that has joined again with it.
     */
    List<String> revoked();

    /**
     * Returns whether the registry is up to date. A member without quorum may have missed that a node was added or
     * removed, so it never reports a node as removed.
     */
    default boolean isCurrent() {
        return true;
    }
}
