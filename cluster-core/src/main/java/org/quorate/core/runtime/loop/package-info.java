/** Runs the protocol engine on the transport's event loop, and gives it the configuration and the links. */
@NullMarked
package org.quorate.core.runtime.loop;

import org.jspecify.annotations.NullMarked;
