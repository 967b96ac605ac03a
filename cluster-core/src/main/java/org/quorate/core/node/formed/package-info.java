/**
 * Starts and keeps a node by formation. An <em>instance</em> is one copy of the application, which the manual calls a
 * replica. It outlasts the nodes that it runs, one after the other.
 */
@NullMarked
package org.quorate.core.node.formed;

import org.jspecify.annotations.NullMarked;
