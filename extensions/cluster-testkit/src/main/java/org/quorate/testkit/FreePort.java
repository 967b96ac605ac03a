package org.quorate.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;

/** Finds free ports. Another process may take a port at any time, so call this shortly before you use it. */
public final class FreePort {
    private FreePort() {}

    /** Returns a UDP port that is free on all addresses. */
    public static int udp() {
        try (DatagramSocket free = new DatagramSocket(0)) {
            return free.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException("no free UDP port", e);
        }
    }

    /** Returns a TCP port that is free on all addresses. */
    public static int tcp() {
        try (ServerSocket free = new ServerSocket(0)) {
            return free.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException("no free TCP port", e);
        }
    }
}
