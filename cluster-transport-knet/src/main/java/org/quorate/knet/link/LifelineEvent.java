package org.quorate.knet.link;

/** What has happened to a {@linkplain KnetOutput#openLifeline lifeline}. */
public enum LifelineEvent {
    /** The peer's host has accepted the connection. */
    OPENED,
    /** The peer's end was closed in order, as a kernel does when the process ends. */
    CLOSED,
    /** The connection has ended in another way, such as a reset, which a firewall can also send. */
    BROKEN
}
