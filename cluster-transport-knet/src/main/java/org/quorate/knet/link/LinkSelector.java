package org.quorate.knet.link;

import org.quorate.LinkConfig;
import org.quorate.LinkMode;
import org.quorate.engine.BrokenInvariantException;

/**
 * Chooses the links that carry data to one peer, from the usable ones. Sets of links are bit masks: bit n is link n.
 *
 * <p>Passive: the usable link with the highest priority, and of several the one with the lowest number. Active: all
 * usable links. Round robin: one usable link per message, in turn. Source: corosync.conf(5), link_mode and
 * knet_link_priority.
 */
public final class LinkSelector {
    private LinkMode mode;
    private final int[] priorities = new int[LinkConfig.MAX_LINKS];
    private int usable;
    /** Invariant: all are usable, and there is one if any link is usable. */
    private int carriers;
    /** Links that may be losing data. While one of them carries data, all usable links do. */
    private int suspected;

    private int lastInTurn = -1;

    /** Creates a selector without usable links. */
    public LinkSelector(LinkMode mode) {
        this.mode = mode;
    }

    /** Sets whether {@code link} can carry data, and its priority. */
    public void set(int link, boolean isUsable, int priority) {
        priorities[link] = priority;
        usable = isUsable ? usable | 1 << link : usable & ~(1 << link);
        carriers = mode == LinkMode.PASSIVE ? best() : usable;
    }

    /** Changes the mode. */
    void mode(LinkMode changed) {
        mode = changed;
        carriers = mode == LinkMode.PASSIVE ? best() : usable;
    }

    private int best() {
        int best = -1;
        for (int i = 0; i < priorities.length; i++)
            if ((usable & 1 << i) != 0 && (best < 0 || priorities[i] > priorities[best])) best = i;
        return best < 0 ? 0 : 1 << best;
    }

    /** Suspects these links of losing data. Returns those that were not suspected before. */
    int suspect(int links) {
        int added = links & ~suspected;
        suspected |= links;
        return added;
    }

    /** Clears {@code link} of suspicion, because a packet has arrived over it. */
    void clear(int link) {
        suspected &= ~(1 << link);
    }

    /** Returns the links that can carry data. */
    int usable() {
        return usable;
    }

    /** Returns the links that carry data; 0 if there are none. */
    public int carriers() {
        return carriers;
    }

    /** Returns the links for the next message and all its fragments; 0 if there are none. */
    public int next() {
        if ((carriers & ~usable) != 0 || (carriers == 0 && usable != 0))
            throw new BrokenInvariantException("the links " + Integer.toBinaryString(carriers) + " carry data, but "
                    + Integer.toBinaryString(usable) + " are usable");

        if ((suspected & carriers) != 0) return usable;
        if (mode != LinkMode.RR || carriers == 0) return carriers;
        do {
            lastInTurn = (lastInTurn + 1) % LinkConfig.MAX_LINKS;
        } while ((carriers & 1 << lastInTurn) == 0);
        return 1 << lastInTurn;
    }
}
