package org.quorate.cli;

import java.io.Console;
import java.util.Optional;

/** The terminal of the user. */
final class Terminal {
    private Terminal() {}

    /** Whether standard output is a terminal. The launcher says so, because {@link #console} cannot tell. */
    static boolean showsOutput() {
        return Boolean.getBoolean("quorate.terminal");
    }

    /**
     * Returns the console, or empty if there is none. From Java 22 on there always is one; it may read standard input.
     */
    @SuppressWarnings("SystemConsoleNull")
    static Optional<Console> console() {
        return Optional.ofNullable(System.console());
    }
}
