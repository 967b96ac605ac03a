/** Identical replicas become one cluster: runs the engine that has the rules, and finds a replica's own addresses. */
@NullMarked
package org.quorate.core.formation;

import org.jspecify.annotations.NullMarked;
