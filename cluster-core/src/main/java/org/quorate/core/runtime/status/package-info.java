/** The views, quorum decisions and status reports that the application sees. */
@NullMarked
package org.quorate.core.runtime.status;

import org.jspecify.annotations.NullMarked;
