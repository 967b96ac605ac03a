/**
 * Locks, elections, singletons and self-fencing for the application: the threads and futures around the engine in
 * {@code store.lease}. {@link org.quorate.core.lease.LeaseService} owns the parts.
 */
@NullMarked
package org.quorate.core.lease;

import org.jspecify.annotations.NullMarked;
