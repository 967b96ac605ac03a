/** The members that this node has in groups: those of the application, of requests, of attributes and of the store. */
@NullMarked
package org.quorate.core.runtime.group;

import org.jspecify.annotations.NullMarked;
