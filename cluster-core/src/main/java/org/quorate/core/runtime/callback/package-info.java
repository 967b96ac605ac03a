/** Runs the code of the application in order, outside the event loop, and completes its futures. */
@NullMarked
package org.quorate.core.runtime.callback;

import org.jspecify.annotations.NullMarked;
