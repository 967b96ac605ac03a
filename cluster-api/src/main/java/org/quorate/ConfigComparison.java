package org.quorate;

import java.util.List;

/**
 * Compares the configuration that this node uses with the stored one and with those of the other members.
 *
 * @param runningVersion version that this node uses
 * @param storedVersion version in its data directory
 * @param differences one message each; empty if all are the same
 * @param storedText corosync.conf in its data directory; empty if that file contains the key
 */
public record ConfigComparison(long runningVersion, long storedVersion, List<String> differences, String storedText) {
    /** Copies the list. */
    public ConfigComparison {
        differences = List.copyOf(differences);
    }

    /** Whether all are the same. */
    public boolean isEqual() {
        return differences.isEmpty();
    }
}
