/** Former names of classes that are now in {@code org.quorate.console}. */
@NullMarked
package org.quorate.examples.console;

import org.jspecify.annotations.NullMarked;
