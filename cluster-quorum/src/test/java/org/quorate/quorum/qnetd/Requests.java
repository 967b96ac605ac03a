package org.quorate.quorum.qnetd;

import java.util.List;
import org.quorate.RingId;
import org.quorate.quorum.qdevice.wire.Algorithm;
import org.quorate.quorum.qdevice.wire.HeuristicsResult;
import org.quorate.quorum.qdevice.wire.ListType;
import org.quorate.quorum.qdevice.wire.ListedNode;
import org.quorate.quorum.qdevice.wire.Message;
import org.quorate.quorum.qdevice.wire.MessageType;
import org.quorate.quorum.qdevice.wire.Option;
import org.quorate.quorum.qdevice.wire.TieBreaker;

/** Messages of a client. */
final class Requests {
    static final RingId FIRST_RING = new RingId(1, 4);

    private Requests() {}

    static Message of(MessageType type) {
        return Message.of(type).with(Option.SEQUENCE, 1);
    }

    static Message preinit(String cluster) {
        return of(MessageType.PREINIT).with(Option.CLUSTER_NAME, cluster);
    }

    /** With ffsplit, the lowest id as tie-breaker, and the longest heartbeat. Add an option again to override it. */
    static Message init(int id) {
        return of(MessageType.INIT)
                .with(Option.NODE_ID, id)
                .with(Option.ALGORITHM, Algorithm.FFSPLIT)
                .with(Option.HEARTBEAT_MILLIS, 120_000)
                .with(Option.TIE_BREAKER, TieBreaker.LOWEST)
                .with(Option.RING, FIRST_RING);
    }

    static Message keepActive(boolean on) {
        return of(MessageType.SET_OPTION).with(Option.KEEP_ACTIVE_PARTITION, on);
    }

    static Message config(List<Integer> ids) {
        return list(ListType.INITIAL_CONFIG, ids);
    }

    /** The first id represents the ring. */
    static Message members(long ringSequence, List<Integer> ids) {
        return list(ListType.MEMBERSHIP, ids).with(Option.RING, new RingId(ids.get(0), ringSequence));
    }

    static Message quorum(List<Integer> ids) {
        return list(ListType.QUORUM, ids).with(Option.QUORATE, true);
    }

    static Message heuristics(HeuristicsResult result) {
        return of(MessageType.HEURISTICS_CHANGE).with(Option.HEURISTICS, result);
    }

    static Message confirm(Message voteInfo) {
        return Message.of(MessageType.VOTE_INFO_REPLY).with(Option.SEQUENCE, voteInfo.get(Option.SEQUENCE));
    }

    static Message list(ListType type, List<Integer> ids) {
        return of(MessageType.NODE_LIST)
                .with(Option.LIST_TYPE, type)
                .withAll(Option.NODE, ids.stream().map(ListedNode::of).toList());
    }
}
