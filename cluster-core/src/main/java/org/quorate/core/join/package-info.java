/**
 * Adds nodes to a cluster. {@code client} makes the node of a directory a member, {@code server} is the join port of a
 * member, and {@code probe} tests the links between them. Both sides use the messages of {@code wire} and the
 * credentials of {@code auth}.
 */
@NullMarked
package org.quorate.core.join;

import org.jspecify.annotations.NullMarked;
