package org.quorate.sim;

/**
 * How a {@link SimNetwork} treats messages in one direction of one path. Probabilities are per thousand.
 *
 * @param delayNanos minimum delay of every message
 * @param jitterNanos maximum additional random delay; keeps the order
 * @param lossPerMille probability of loss
 * @param duplicatePerMille probability of a duplicate
 * @param reorderPerMille probability of being overtaken
 * @param reorderNanos maximum additional delay of an overtaken message
 * @param corruptPerMille probability of flipped bits
 */
public record LinkQuality(
        long delayNanos,
        long jitterNanos,
        int lossPerMille,
        int duplicatePerMille,
        int reorderPerMille,
        long reorderNanos,
        int corruptPerMille) {
    /** A quiet local network: 200 to 300 microseconds, no loss. */
    public static final LinkQuality LAN = new LinkQuality(200_000, 100_000, 0, 0, 0, 0, 0);

    /** Checks the ranges. */
    public LinkQuality {
        if (delayNanos < 0 || jitterNanos < 0 || reorderNanos < 0)
            throw new IllegalArgumentException("a delay is negative");
        perMille(lossPerMille);
        perMille(duplicatePerMille);
        perMille(reorderPerMille);
        perMille(corruptPerMille);
    }

    /** Returns a copy with another delay. */
    public LinkQuality withDelay(long delay, long jitter) {
        return new LinkQuality(
                delay, jitter, lossPerMille, duplicatePerMille, reorderPerMille, reorderNanos, corruptPerMille);
    }

    /** Returns a copy with loss. */
    public LinkQuality withLoss(int perMille) {
        return new LinkQuality(
                delayNanos, jitterNanos, perMille, duplicatePerMille, reorderPerMille, reorderNanos, corruptPerMille);
    }

    /** Returns a copy with duplicates. */
    public LinkQuality withDuplicates(int perMille) {
        return new LinkQuality(
                delayNanos, jitterNanos, lossPerMille, perMille, reorderPerMille, reorderNanos, corruptPerMille);
    }

    /** Returns a copy with reordering. */
    public LinkQuality withReordering(int perMille, long nanos) {
        return new LinkQuality(
                delayNanos, jitterNanos, lossPerMille, duplicatePerMille, perMille, nanos, corruptPerMille);
    }

    /** Returns a copy with corruption. */
    public LinkQuality withCorruption(int perMille) {
        return new LinkQuality(
                delayNanos, jitterNanos, lossPerMille, duplicatePerMille, reorderPerMille, reorderNanos, perMille);
    }

    private static void perMille(int chance) {
        if (chance < 0 || chance > 1000) throw new IllegalArgumentException(chance + " is not in 0..1000");
    }
}
