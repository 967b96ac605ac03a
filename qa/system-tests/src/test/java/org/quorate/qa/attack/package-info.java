/** What somebody on the network can do to nodes with the packets that pass by. */
@NullMarked
package org.quorate.qa.attack;

import org.jspecify.annotations.NullMarked;
