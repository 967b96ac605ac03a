/** A job under a lock, with a database that rejects old fencing tokens. */
@NullMarked
package org.quorate.examples.billing;

import org.jspecify.annotations.NullMarked;
