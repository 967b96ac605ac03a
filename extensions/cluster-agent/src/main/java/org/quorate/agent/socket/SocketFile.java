package org.quorate.agent.socket;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file of an agent's admin socket. */
final class SocketFile {
    /** File name in the data directory. */
    static final String NAME = "agent.sock";
    /** Longest path of a Unix domain socket on this system, in bytes of UTF-8. */
    private static final int MAX_PATH_BYTES = maxPathBytes(System.getProperty("os.name", ""));

    private SocketFile() {}

    /**
     * Returns the path of the socket in {@code dataDir}.
     *
     * @throws AdminException if it is too long for a Unix domain socket
     */
    static Path in(Path dataDir) {
        return in(dataDir, MAX_PATH_BYTES);
    }

    /** Like {@link #in}, for a client. Java connects only to a path that is one byte shorter than the system allows. */
    static Path forClient(Path dataDir) {
        return in(dataDir, MAX_PATH_BYTES - 1);
    }

    /** The address of a socket has room for 104 bytes on macOS and the BSDs, and for 108 elsewhere, with a final NUL. */
    static int maxPathBytes(String system) {
        return system.startsWith("Mac") || system.endsWith("BSD") ? 103 : 107;
    }

    private static Path in(Path dataDir, int maxBytes) {
        Path path = dataDir.resolve(NAME);
        int bytes = path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > maxBytes)
            throw new AdminException("the path of the admin socket, " + path + ", has " + bytes
                    + " bytes, but a Unix domain socket allows only " + maxBytes
                    + "; choose a data directory with a shorter path");
        return path;
    }

    /** Returns whether a process accepts connections at {@code path}. */
    static boolean isServed(Path path) {
        if (!Files.exists(path)) return false;
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(path));
            return true;
        } catch (ConnectException e) {
            return false; // refused: its process has ended
        } catch (IOException e) {
            return true; // unknown, so the socket must not be replaced
        }
    }
}
