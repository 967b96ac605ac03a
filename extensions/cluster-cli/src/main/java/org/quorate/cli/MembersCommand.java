package org.quorate.cli;

import picocli.CommandLine.Command;

/** {@code quorate --data-dir D members}. */
@Command(name = "members", description = "Lists all nodes, present or missing.")
final class MembersCommand extends AgentQuery {}
