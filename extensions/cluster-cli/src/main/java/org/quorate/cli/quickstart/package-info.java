/**
 * A tour of the library that needs no configuration. {@link org.quorate.cli.quickstart.Quickstart} runs three
 * nodes in this JVM over two encrypted links, makes a node and then a link fail, and checks each step.
 */
@NullMarked
package org.quorate.cli.quickstart;

import org.jspecify.annotations.NullMarked;
