package org.quorate.cli;

import picocli.CommandLine.Command;

/** {@code quorate --data-dir D status}. */
@Command(name = "status", description = "Shows the cluster, its quorum and its members.")
final class StatusCommand extends AgentQuery {}
