/** A service that runs on one node and moves. */
@NullMarked
package org.quorate.examples.moving;

import org.jspecify.annotations.NullMarked;
