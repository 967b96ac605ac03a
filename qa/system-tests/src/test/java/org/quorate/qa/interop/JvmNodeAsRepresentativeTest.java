package org.quorate.qa.interop;

import org.junit.jupiter.api.Tag;

/** The JVM node has the lowest node id: it makes the commit tokens and names the ring. */
@Tag("long")
class JvmNodeAsRepresentativeTest extends OneJvmNodeScenario {
    JvmNodeAsRepresentativeTest() {
        super(1);
    }
}
