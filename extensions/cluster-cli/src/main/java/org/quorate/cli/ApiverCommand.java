package org.quorate.cli;

import picocli.CommandLine.Command;

/** {@code quorate apiver}, as in pvecm. */
@Command(name = "apiver", hidden = true, description = "Prints the version of the protocol by which nodes join.")
final class ApiverCommand extends QuorateCommand implements Runnable {
    private static final int JOIN_API_VERSION = 1;

    @Override
    public void run() {
        out().println(JOIN_API_VERSION);
        out().flush();
    }
}
