/** How identical replicas found one cluster and keep it. Pure; see {@code docs/internals/formation.md}. */
@NullMarked
package org.quorate.core.formation.engine;

import org.jspecify.annotations.NullMarked;
