/** Former names of classes that are now in {@code org.quorate.cli}. */
@NullMarked
package org.quorate.examples.cli;

import org.jspecify.annotations.NullMarked;
