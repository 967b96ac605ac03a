/** Services that move with their state between real processes. */
@NullMarked
package org.quorate.qa.moving;

import org.jspecify.annotations.NullMarked;
