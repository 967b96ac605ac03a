/** Short programs that use the public API, one package for each. */
@NullMarked
package org.quorate.examples;

import org.jspecify.annotations.NullMarked;
