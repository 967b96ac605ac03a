/** The join port of a member or an arbiter, and what it needs from the cluster. */
@NullMarked
package org.quorate.core.join.server;

import org.jspecify.annotations.NullMarked;
