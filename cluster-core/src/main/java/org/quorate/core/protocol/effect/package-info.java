/** What the protocol asks of its host. Every layer can name these effects, so none has to be translated. */
@NullMarked
package org.quorate.core.protocol.effect;

import org.jspecify.annotations.NullMarked;
