package org.quorate.quorum.qdevice.wire;

/** The result of a node's heuristics. Codes start at 1; a node without heuristics leaves the option out. */
public enum HeuristicsResult {
    PASS,
    FAIL
}
