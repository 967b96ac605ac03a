/** The side that connects to a join port: a node that joins, renews its files, or sets up an arbiter. */
@NullMarked
package org.quorate.core.join.client;

import org.jspecify.annotations.NullMarked;
