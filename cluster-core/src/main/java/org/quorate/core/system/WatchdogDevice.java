package org.quorate.core.system;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;

/**
 * A watchdog of this host. Opening arms it, each byte restarts its timer, and the byte {@code V} before closing disarms
 * it. Source: the Linux watchdog API; watchdog-mux of Proxmox VE does the same on a socket.
 *
 * @param path a device, or a socket whose name ends in {@code .sock}
 * @param timeout from the last byte to the reset of the host
 */
public record WatchdogDevice(Path path, Duration timeout) {
    /** The multiplexer waits 60 s for a client, checks once a second, and its own device another 10 s. */
    private static final WatchdogDevice MUX =
            new WatchdogDevice(Path.of("/run/watchdog-mux.sock"), Duration.ofSeconds(71));

    private static final Path DEVICE = Path.of("/dev/watchdog");
    /** WDIOF_MAGICCLOSE. */
    private static final long MAGIC_CLOSE = 0x100;

    /** Returns the default watchdog of this host, without opening it. */
    public static WatchdogDevice find() throws IOException {
        if (Files.exists(MUX.path)) return MUX;
        String seconds = Files.readString(attribute(DEVICE, "timeout")).strip();
        if (!seconds.matches("[0-9]{1,9}")) throw new IOException(DEVICE + " reports the timeout \"" + seconds + '"');
        return new WatchdogDevice(DEVICE, Duration.ofSeconds(Long.parseLong(seconds)));
    }

    private static Path attribute(Path device, String name) {
        return Path.of(
                "/sys/class/watchdog",
                device.equals(DEVICE) ? "watchdog0" : String.valueOf(device.getFileName()),
                name);
    }

    /** Whether this is a socket of watchdog-mux, which feeds its device only after a second without any event. */
    public boolean isMultiplexer() {
        return path.toString().endsWith(".sock");
    }

    /**
     * Returns by how much the end of the process can delay the reset. Linux feeds a device once more when it is closed
     * without {@code V}; the multiplexer stops feeding at once.
     */
    public Duration delayByClose() {
        return isMultiplexer() ? Duration.ZERO : timeout;
    }

    /** Throws if what Linux reports about the driver rules out a reset in time. */
    private void checkDriver() throws IOException {
        Path options = attribute(path, "options");
        Path seconds = attribute(path, "timeout");
        try {
            if (Files.exists(options)
                    && (Long.decode(Files.readString(options).strip()) & MAGIC_CLOSE) == 0
                    && canDisarm())
                throw new IOException("the driver of " + path + " lacks magic close, so a crash would stop it");
            long real = Files.exists(seconds)
                    ? Long.parseLong(Files.readString(seconds).strip())
                    : 0;
            if (real > timeout.toSeconds())
                throw new IOException(path + " has a timeout of " + real + " s, not " + timeout.toMillis() + " ms");
        } catch (NumberFormatException unreadable) {
            throw new IOException("cannot read the attributes in " + options.getParent(), unreadable);
        }
    }

    /** Whether the driver lets a process disarm it. Otherwise it has to be fed for ever. */
    public boolean canDisarm() throws IOException {
        Path noWayOut = attribute(path, "nowayout");
        return !Files.exists(noWayOut) || Files.readString(noWayOut).strip().equals("0");
    }

    /** Arms the watchdog. Do not interrupt a thread that uses the stream: that closes a socket. */
    public OutputStream open() throws IOException {
        if (isMultiplexer()) return Channels.newOutputStream(SocketChannel.open(UnixDomainSocketAddress.of(path)));
        if (!Files.readAttributes(path, BasicFileAttributes.class).isOther())
            throw new IOException(path + " is not a device");
        checkDriver();
        return new FileOutputStream(path.toFile());
    }
}
