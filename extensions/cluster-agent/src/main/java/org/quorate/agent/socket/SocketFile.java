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
    /** Longest path of a Unix domain socket on Linux, in bytes of UTF-8. */
    static final int MAX_PATH_BYTES = 107;

    private SocketFile() {}

    /**
     * Returns the path of the socket in {@code dataDir}.
     *
     * @throws AdminException if it is too long for a Unix domain socket
     */
    static Path in(Path dataDir) {
        Path path = dataDir.resolve(NAME);
        int bytes = path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_PATH_BYTES)
            throw new AdminException("the path of the admin socket, " + path + ", has " + bytes
                    + " bytes, but a Unix domain socket allows only " + MAX_PATH_BYTES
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
