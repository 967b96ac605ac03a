package org.quorate.agent.socket;

/** A request to an agent failed, or no agent is running. The message is for the user. */
public final class AdminException extends RuntimeException {
    /** The {@link #reason} if the agent ended a stream because its client read too slowly. */
    public static final String MESSAGES_LOST = "MESSAGES_LOST";

    /** The {@link #reason} if a field of the request is missing, misspelt or of the wrong type. */
    public static final String INVALID = "INVALID";

    private static final long serialVersionUID = 1L;

    private final String reason;

    /** Creates an exception without a reason for programs. */
    public AdminException(String message) {
        this(message, "");
    }

    /** Creates an exception with the agent's reason for programs. */
    public AdminException(String message, String reason) {
        super(message);
        this.reason = reason;
    }

    /** Creates an exception with its cause. */
    public AdminException(String message, Throwable cause) {
        super(message, cause);
        this.reason = "";
    }

    /** Returns the agent's reason for programs, such as {@code NOT_IN_CLUSTER}; empty if there is none. */
    public String reason() {
        return reason;
    }
}
