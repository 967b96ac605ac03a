package org.quorate.quorum.qdevice.wire;

/** Whether the arbiter offers TLS. Codes start at 0. */
public enum TlsSupport {
    UNSUPPORTED,
    SUPPORTED,
    REQUIRED
}
