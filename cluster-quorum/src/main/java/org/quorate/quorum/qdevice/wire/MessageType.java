package org.quorate.quorum.qdevice.wire;

import java.util.List;
import java.util.stream.IntStream;

/** The kinds of message. Codes start at 0. */
public enum MessageType {
    PREINIT,
    PREINIT_REPLY,
    STARTTLS,
    INIT,
    INIT_REPLY,
    SERVER_ERROR,
    SET_OPTION,
    SET_OPTION_REPLY,
    ECHO_REQUEST,
    ECHO_REPLY,
    NODE_LIST,
    NODE_LIST_REPLY,
    ASK_FOR_VOTE,
    ASK_FOR_VOTE_REPLY,
    VOTE_INFO,
    VOTE_INFO_REPLY,
    HEURISTICS_CHANGE,
    HEURISTICS_CHANGE_REPLY;

    static final List<MessageType> BY_CODE = List.of(values());

    /** The value of the option that lists the supported messages. */
    public static final List<Integer> CODES =
            IntStream.range(0, values().length).boxed().toList();

    public int code() {
        return BY_CODE.indexOf(this);
    }
}
