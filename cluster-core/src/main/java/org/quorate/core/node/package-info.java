/**
 * Builds a node and starts it. {@link org.quorate.core.node.NodeBuilder} turns each way to start into settings,
 * {@link org.quorate.core.node.NodeParts} builds the parts, and {@link org.quorate.core.node.EmbeddedClusterManager}
 * starts them and is the object that an application holds.
 */
@NullMarked
package org.quorate.core.node;

import org.jspecify.annotations.NullMarked;
