/** The addresses of nodes that the node list does not contain. */
@NullMarked
package org.quorate.core.runtime.address;

import org.jspecify.annotations.NullMarked;
