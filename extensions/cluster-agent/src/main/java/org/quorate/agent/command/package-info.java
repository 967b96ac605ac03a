/**
 * The commands on a node, for the admin socket and the web console. {@link org.quorate.agent.command.AgentCommands}
 * checks a request and selects its command.
 */
@NullMarked
package org.quorate.agent.command;

import org.jspecify.annotations.NullMarked;
