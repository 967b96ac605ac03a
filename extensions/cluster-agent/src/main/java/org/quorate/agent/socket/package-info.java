/**
 * The admin socket and its client: JSON lines over a Unix domain socket in the data directory, and the failures that
 * they report. Knows no command.
 */
@NullMarked
package org.quorate.agent.socket;

import org.jspecify.annotations.NullMarked;
