/** Shared by the packages of the starter. Not API. */
@NullMarked
package org.quorate.spring.internal;

import org.jspecify.annotations.NullMarked;
