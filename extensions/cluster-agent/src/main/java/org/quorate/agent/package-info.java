/**
 * A process that runs one node. {@link org.quorate.agent.Agent} runs it, {@link
 * org.quorate.agent.EventLog} prints its events as JSON, and {@link org.quorate.agent.socket.AdminSocket}
 * accepts requests from local processes of the same user, which use {@link org.quorate.agent.socket.AdminClient}.
 * {@link org.quorate.agent.EmbeddedAgent} offers that socket for a node that an application runs.
 */
@NullMarked
package org.quorate.agent;

import org.jspecify.annotations.NullMarked;
