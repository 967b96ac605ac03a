package org.quorate.quorum.qdevice.wire;

/** The rule by which the arbiter votes. Codes start at 0. */
public enum Algorithm {
    TEST("test"),
    FFSPLIT("ffsplit"),
    TWO_NODE_LMS("2nodelms"),
    LMS("lms"),
    /** Any other code. It is well-formed, so that the arbiter can refuse it with a specific error. */
    UNKNOWN("unknown");

    private final String configName;

    Algorithm(String configName) {
        this.configName = configName;
    }

    /** Returns the value of {@code quorum.device.net.algorithm}. */
    public String configName() {
        return configName;
    }
}
