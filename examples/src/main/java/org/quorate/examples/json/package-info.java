/** Former names of classes that are now in {@code org.quorate.agent.json}. */
@NullMarked
package org.quorate.examples.json;

import org.jspecify.annotations.NullMarked;
