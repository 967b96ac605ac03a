package org.quorate.quorum.qdevice.wire;

/** The arbiter's answer. Codes start at 1. */
public enum Vote {
    ACK,
    NACK,
    ASK_LATER,
    WAIT_FOR_REPLY,
    NO_CHANGE
}
