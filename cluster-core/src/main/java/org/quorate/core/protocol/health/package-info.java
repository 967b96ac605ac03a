/**
 * The rules that keep a sick minority from stopping the majority. {@link org.quorate.core.protocol.health.HealthEngine}
 * is the engine; docs/internals/health.md explains it. A set of nodes is a {@code long}, as in
 * {@link org.quorate.core.protocol.wire.HealthReport}.
 */
@NullMarked
package org.quorate.core.protocol.health;

import org.jspecify.annotations.NullMarked;
