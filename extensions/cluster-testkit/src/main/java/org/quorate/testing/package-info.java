/** Clusters in memory, for tests of applications. Needs cluster-core on the class path, and no test framework. */
@NullMarked
package org.quorate.testing;

import org.jspecify.annotations.NullMarked;
