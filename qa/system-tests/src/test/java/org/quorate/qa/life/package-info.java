/** How nodes begin, end, and share a process with an application. */
@NullMarked
package org.quorate.qa.life;

import org.jspecify.annotations.NullMarked;
