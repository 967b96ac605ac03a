package org.quorate.knet.netty;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostProbesTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final LoopThread thread = new LoopThread("host-probes", PlatformSockets.best());
    private final Semaphore answers = new Semaphore(0);
    private final HostProbes probes = new HostProbes(thread.loop(), (own, peer) -> answers.release());

    @AfterEach
    void close() {
        thread.close(probes::close);
    }

    @Test
    void aRefusalIsAnAnswerAndFreesItsSocket() throws Exception {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(HOST, 0));
            for (int i = 0; i < 3; i++) assertAnswered(notListening.getLocalPort(), HostProbes.MAX_OPEN / 2);
        }
    }

    @Test
    void soIsAConnectionThatNoProcessAccepts() throws Exception {
        try (ServerSocket paused = new ServerSocket(0, 1, HOST)) {
            assertAnswered(paused.getLocalPort(), 1);
        }
    }

    private void assertAnswered(int port, int times) throws Exception {
        InetSocketAddress peer = new InetSocketAddress(HOST, port);
        for (int i = 0; i < times; i++)
            assertThat(thread.loop().submit(() -> probes.send(HOST, peer)).get())
                    .isTrue();
        assertThat(answers.tryAcquire(times, 1, TimeUnit.MINUTES)).isTrue();
    }
}
