/** Keeps the ring id and the state of the quorum provider, in files or in memory. */
@NullMarked
package org.quorate.core.runtime.state;

import org.jspecify.annotations.NullMarked;
