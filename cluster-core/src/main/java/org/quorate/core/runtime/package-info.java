/**
 * Runs one member of the ring. {@link org.quorate.core.runtime.NodeRuntime} is what the other parts of a node are built
 * on, and {@link org.quorate.core.runtime.NodeLifecycle} opens and releases its resources.
 */
@NullMarked
package org.quorate.core.runtime;

import org.jspecify.annotations.NullMarked;
