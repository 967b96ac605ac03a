/** The same firewall on all hosts, with rules that undo themselves unless they are confirmed. */
@NullMarked
package org.quorate.examples.firewall;

import org.jspecify.annotations.NullMarked;
