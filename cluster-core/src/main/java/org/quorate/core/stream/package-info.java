/** Byte streams between members: the ring introduces the two nodes, and TLS over TCP carries the bytes. */
@NullMarked
package org.quorate.core.stream;

import org.jspecify.annotations.NullMarked;
