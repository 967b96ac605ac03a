/** A leader whose standby continues its work. */
@NullMarked
package org.quorate.examples.standby;

import org.jspecify.annotations.NullMarked;
