package org.quorate.qa.interop;

import java.util.List;

/**
 * A fault that leaves a majority of the nodes healthy and connected. {@link MinorityFaultRunner} causes it. Each takes
 * a <em>cast</em>: all hosts, that of the sequencer or leader first. A fault of followers hits the next ones.
 */
public enum MinorityFault {
    PAUSED("the sequencer is paused"),
    DEAF("the sequencer receives nothing"),
    SILENT("the sequencer's host is cut off"),
    KILLED("the sequencer is killed"),
    FOLLOWER_PAUSED("a follower is paused"),
    FOLLOWER_STUTTERS("a follower stutters"),
    LARGE_PAUSED("a follower is paused, values of 1 MB"),
    LARGE_STUTTERS("a follower stutters, values of 1 MB"),
    CUT_PAIR("the sequencer and a follower do not reach each other"),
    REACHES_ONE("the sequencer reaches only one follower"),
    BRIDGE("two halves, and one node that reaches both"),
    SLOW_RESTART("syncs of 4 s on one node, another restarts"),
    SLOW_CUT("syncs of 4 s on one node, another is cut off for 3 s"),
    NEWCOMER_STARVED("a newcomer with 0.1 cores"),
    NEWCOMER_STUTTERS("a newcomer stutters");

    private final String title;

    MinorityFault(String title) {
        this.title = title;
    }

    /** Returns its description for a table. */
    public String title() {
        return title;
    }

    /** With three nodes, the partial partitions are all the same. */
    public boolean appliesTo(int nodes) {
        return nodes >= 5 || (this != REACHES_ONE && this != BRIDGE);
    }

    /** Whether the load should include values of 1 MB. */
    public boolean hasLargeValues() {
        return this == LARGE_PAUSED || this == LARGE_STUTTERS;
    }

    /** Whether the first follower of the cast gets a new process. */
    public boolean restartsFollower() {
        return this == SLOW_RESTART || this == NEWCOMER_STARVED || this == NEWCOMER_STUTTERS;
    }

    /** Returns the hosts that are in no healthy majority, at least for a while. */
    public List<Integer> sick(List<Integer> cast) {
        return switch (this) {
            case PAUSED, DEAF, SILENT, KILLED, REACHES_ONE -> cast.subList(0, 1);
            case CUT_PAIR, BRIDGE -> List.of();
            case SLOW_RESTART, SLOW_CUT -> cast.subList(1, 3);
            default -> cast.subList(1, 2);
        };
    }

    /** Returns the hosts that are in the healthy majority, whichever the cluster chooses. */
    public List<Integer> healthy(List<Integer> cast) {
        return switch (this) {
            case CUT_PAIR -> cast.subList(2, cast.size());
            case BRIDGE -> cast.subList(cast.size() - 1, cast.size());
            default -> cast.stream().filter(host -> !sick(cast).contains(host)).toList();
        };
    }
}
