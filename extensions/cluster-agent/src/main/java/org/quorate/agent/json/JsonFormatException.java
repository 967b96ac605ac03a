package org.quorate.agent.json;

/** A text is not a valid JSON object; the message describes the error. */
public final class JsonFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    JsonFormatException(String message) {
        super(message);
    }
}
