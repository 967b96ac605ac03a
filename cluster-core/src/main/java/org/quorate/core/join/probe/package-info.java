/** Tests the links between a joining node and the members before it joins. See docs/internals/probes.md. */
@NullMarked
package org.quorate.core.join.probe;

import org.jspecify.annotations.NullMarked;
