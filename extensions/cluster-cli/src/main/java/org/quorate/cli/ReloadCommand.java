package org.quorate.cli;

import picocli.CommandLine.Command;

/** {@code quorate --data-dir D reload}. */
@Command(
        name = "reload",
        description = {
            "Makes all nodes read their configuration and key again.",
            "Returns when this node has applied its changes, and lists them; the other nodes log theirs."
        })
final class ReloadCommand extends AgentQuery {}
