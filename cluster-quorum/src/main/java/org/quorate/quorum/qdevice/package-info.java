/** The quorum device: the client of an arbiter, as a pure engine. See docs/internals/quorum-device.md. */
@NullMarked
package org.quorate.quorum.qdevice;

import org.jspecify.annotations.NullMarked;
