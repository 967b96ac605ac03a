package org.quorate.core.store.replica;

/**
 * How far a log has come. Newer logs are greater.
 *
 * @param epoch in which it was confirmed last
 * @param length the position of its last entry
 */
public record LogEnd(ViewId epoch, long length) implements Comparable<LogEnd> {
    @Override
    public int compareTo(LogEnd other) {
        int byEpoch = epoch.compareTo(other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(length, other.length);
    }

    @Override
    public String toString() {
        return "entry " + length + " of epoch " + epoch;
    }
}
