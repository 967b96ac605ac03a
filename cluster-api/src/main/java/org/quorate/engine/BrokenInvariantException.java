package org.quorate.engine;

/**
 * An {@link Engine} has found that its own state breaks a rule of its protocol. That is a fault of the program, never
 * one of the disk or of a peer, so nothing is repeated: the node stops and leaves its files as they are.
 */
public final class BrokenInvariantException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message states the rule and the values that break it. */
    public BrokenInvariantException(String message) {
        super(message);
    }
}
