/** Directories and ports that a command needs only while it runs. */
@NullMarked
package org.quorate.cli.scratch;

import org.jspecify.annotations.NullMarked;
