/** The arbiter's sockets, TLS, clock and log. */
@NullMarked
package org.quorate.quorum.qnetd.netty;

import org.jspecify.annotations.NullMarked;
