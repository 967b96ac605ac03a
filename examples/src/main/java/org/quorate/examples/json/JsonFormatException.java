package org.quorate.examples.json;

/**
 * The former name of {@link org.quorate.agent.json.JsonFormatException}.
 *
 * @deprecated use that class, which is in another artifact
 */
@Deprecated
public final class JsonFormatException extends Exception {
    private static final long serialVersionUID = 1L;

    JsonFormatException(Exception cause) {
        super(cause.getMessage(), cause);
    }
}
