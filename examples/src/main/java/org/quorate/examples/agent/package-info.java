/** Former names of classes that are now in {@code org.quorate.agent}. */
@NullMarked
package org.quorate.examples.agent;

import org.jspecify.annotations.NullMarked;
