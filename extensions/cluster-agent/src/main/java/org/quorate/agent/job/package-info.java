/** The processes of a command that runs under a lock. Linux only. */
@NullMarked
package org.quorate.agent.job;

import org.jspecify.annotations.NullMarked;
