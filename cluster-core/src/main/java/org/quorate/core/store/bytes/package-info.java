/** The fields of all binary forms of the store: one writer and one reader, little-endian. Pure. */
@NullMarked
package org.quorate.core.store.bytes;

import org.jspecify.annotations.NullMarked;
