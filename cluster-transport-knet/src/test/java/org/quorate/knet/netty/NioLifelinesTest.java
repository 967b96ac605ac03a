package org.quorate.knet.netty;

import java.io.IOException;

/** The same with the sockets of the JDK. */
class NioLifelinesTest extends LifelinesTest {
    NioLifelinesTest() throws IOException {}

    @Override
    Sockets kind() {
        return new NioSockets();
    }
}
