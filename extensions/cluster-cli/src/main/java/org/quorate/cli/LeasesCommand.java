package org.quorate.cli;

import picocli.CommandLine.Command;

/** {@code quorate --data-dir D leases}. */
@Command(name = "leases", description = "Shows who holds each lock, and who waits.")
final class LeasesCommand extends AgentQuery {}
