package org.quorate.cli;

import java.io.Console;
import java.util.Optional;
import java.util.function.Consumer;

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

    /** Asks the user to confirm a fingerprint; false without a terminal. */
    static boolean confirms(String shown, Consumer<String> messages) {
        Optional<Console> console = console();
        if (console.isEmpty())
            messages.accept("the fingerprint of the member is " + shown + "; if it is correct, repeat the command with"
                    + " --fingerprint " + shown);
        return console.map(terminal ->
                        terminal.readLine("The fingerprint of the member is%n  %s%nIs it correct? (yes/no) ", shown))
                .filter(answer -> answer.strip().equalsIgnoreCase("yes"))
                .isPresent();
    }
}
