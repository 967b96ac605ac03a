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
    /** The multiplexer waits 60 s for a client, and its own device another 10 s. */
    private static final WatchdogDevice MUX =
            new WatchdogDevice(Path.of("/run/watchdog-mux.sock"), Duration.ofSeconds(70));

    private static final Path DEVICE = Path.of("/dev/watchdog");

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

    /** Whether the driver lets a process disarm it. Otherwise it has to be fed for ever. */
    public boolean canDisarm() throws IOException {
        Path noWayOut = attribute(path, "nowayout");
        return !Files.exists(noWayOut) || Files.readString(noWayOut).strip().equals("0");
    }

    /** Arms the watchdog. Do not interrupt a thread that uses the stream: that closes a socket. */
    public OutputStream open() throws IOException {
        if (path.toString().endsWith(".sock"))
            return Channels.newOutputStream(SocketChannel.open(UnixDomainSocketAddress.of(path)));
        if (!Files.readAttributes(path, BasicFileAttributes.class).isOther())
            throw new IOException(path + " is not a device");
        return new FileOutputStream(path.toFile());
    }
}
