package org.quorate.cli.bench;

/** A benchmark failed; the message is for the user. */
public final class BenchFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BenchFailure(String message) {
        super(message);
    }
}
