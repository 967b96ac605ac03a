package org.quorate.cli.quickstart;

/** A step of the quickstart failed; the message is for the user. */
public final class QuickstartFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    QuickstartFailure(String message) {
        super(message);
    }
}
