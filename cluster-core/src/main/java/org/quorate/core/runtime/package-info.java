/**
 * Runs a node: {@link org.quorate.core.runtime.EmbeddedClusterManager} is the object that an application holds,
 * {@link org.quorate.core.runtime.NodeLifecycle} opens and releases its resources,
 * {@link org.quorate.core.runtime.loop.NodeDriver} runs the protocol engine on the transport's event loop, and
 * {@link org.quorate.core.runtime.callback.CallbackQueue} delivers callbacks in order.
 */
@NullMarked
package org.quorate.core.runtime;

import org.jspecify.annotations.NullMarked;
