/**
 * Sessions, locks, fencing tokens and the placement of services. {@link org.quorate.core.store.lease.LeaseTable} is
 * the replicated part; {@link org.quorate.core.store.lease.LeaseEngine} is each node's own, and measures time. Rules:
 * docs/internals/leases.md.
 */
@NullMarked
package org.quorate.core.store.lease;

import org.jspecify.annotations.NullMarked;
