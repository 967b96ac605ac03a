/** Nodes that live in folders, on real sockets. */
@NullMarked
package org.quorate.qa.manage;

import org.jspecify.annotations.NullMarked;
