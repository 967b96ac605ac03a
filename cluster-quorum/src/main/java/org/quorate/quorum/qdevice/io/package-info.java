/** Runs the quorum device in a node: its socket, its credentials, its heuristics, and its link to votequorum. */
@NullMarked
package org.quorate.quorum.qdevice.io;

import org.jspecify.annotations.NullMarked;
