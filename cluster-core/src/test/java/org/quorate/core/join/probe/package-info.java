@NullMarked
package org.quorate.core.join.probe;

import org.jspecify.annotations.NullMarked;
