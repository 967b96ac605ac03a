package org.quorate.quorum.qdevice.wire;

/** What a node list describes. Codes start at 0. */
public enum ListType {
    INITIAL_CONFIG,
    CHANGED_CONFIG,
    MEMBERSHIP,
    QUORUM
}
