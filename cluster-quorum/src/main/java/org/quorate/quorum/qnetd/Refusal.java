package org.quorate.quorum.qnetd;

/** Why the arbiter closes a connection. The protocol has no error codes for these; clients connect again. */
public enum Refusal {
    /** The cluster name is empty, too long or has control characters. */
    INVALID_CLUSTER_NAME,
    /** The TLS handshake failed, or a record was invalid. */
    TLS_FAILED,
    /** The certificate belongs to another cluster. */
    WRONG_CERTIFICATE,
    HANDSHAKE_TIMEOUT,
    HEARTBEAT_TIMEOUT,
    TOO_MANY_HANDSHAKES,
    TOO_MANY_CLUSTERS,
    TOO_MANY_NODES,
    /** The client does not read its replies. */
    SLOW_READER
}
