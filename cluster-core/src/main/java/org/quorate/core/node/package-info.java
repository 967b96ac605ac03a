/**
 * Starts nodes and arbiters. {@link org.quorate.core.node.NodeBuilder} chooses one of three ways to find a cluster: a
 * fixed configuration, an invitation, or formation.
 */
@NullMarked
package org.quorate.core.node;

import org.jspecify.annotations.NullMarked;
