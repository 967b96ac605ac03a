package org.quorate.knet.netty;

import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;

/** The addresses and interfaces of this host, and explanations for addresses that cannot be bound. */
final class InterfaceAddresses {
    /** The MTU of interfaces whose MTU cannot be read. */
    static final int DEFAULT_MTU = 1500;

    private InterfaceAddresses() {}

    /** Returns the MTU of the interface that has {@code address}, or {@code fallback} if it is unknown. */
    static int interfaceMtu(InetAddress address, int fallback) {
        try {
            NetworkInterface found = interfaceOf(address);
            int mtu = found == null ? 0 : found.getMTU();
            return mtu > 0 ? mtu : fallback;
        } catch (SocketException e) {
            return fallback;
        }
    }

    private static @Nullable NetworkInterface interfaceOf(InetAddress address) throws SocketException {
        NetworkInterface found = NetworkInterface.getByInetAddress(address);
        if (found != null || !address.isLoopbackAddress()) return found;
        return NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress()); // it has all of 127/8
    }

    /** Explains why {@code address} cannot be bound, and what to do. The message starts with the address. */
    static ClusterException explain(InetSocketAddress address, Throwable cause) {
        if (isMissing(address.getAddress()))
            return new ClusterException(Code.ADDRESS_NOT_LOCAL, missing(address), cause);
        String where = text(address) + ": ";
        if (SocketErrors.isShortage(cause))
            return new ClusterException(
                    Code.QUEUE_FULL,
                    where + "the system is out of file descriptors or memory ("
                            + SocketErrors.root(cause).getMessage()
                            + "); raise the limit of open files (ulimit -n) or free memory",
                    cause);
        if (SocketErrors.isBusy(cause))
            return new ClusterException(
                    Code.PORT_BUSY,
                    where
                            + "another process (corosync, or another node on this host) uses the port; stop it "
                            + "or choose another port",
                    cause);
        return new ClusterException(
                Code.CONFIGURATION_INVALID, where + cause.getMessage() + "; choose another address or port", cause);
    }

    /** Returns the message for an address for which {@link #isMissing} is true. */
    static String missing(InetSocketAddress address) {
        if (isOnInterface(address.getAddress()))
            return text(address)
                    + ": the system is still checking whether another host uses this address, or has found one "
                    + "that does;"
                    + " `ip address` shows the address as tentative or dadfailed";
        return text(address) + ": the address does not belong to this host, which has " + all()
                + "; correct the address of this node or bring the interface up";
    }

    static String text(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + " port " + address.getPort();
    }

    /**
     * Returns whether no interface of this host has the address; false if that is unknown. Binds a socket, because
     * listing the interfaces takes milliseconds on hosts with hundreds of them, and this runs on the loop.
     */
    static boolean isMissing(InetAddress address) {
        try (DatagramSocket any = new DatagramSocket(new InetSocketAddress(address, 0))) {
            return !any.isBound();
        } catch (BindException e) {
            return true;
        } catch (SocketException e) {
            return false;
        }
    }

    /** Returns whether an interface has the address. A new IPv6 address can be {@link #isMissing} for two seconds. */
    static boolean isOnInterface(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    private static String all() {
        TreeSet<String> texts = new TreeSet<>();
        try {
            for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces()))
                for (InetAddress address : Collections.list(each.getInetAddresses()))
                    texts.add(address.getHostAddress());
        } catch (SocketException e) {
            return "unknown addresses (" + e.getMessage() + ")";
        }
        return texts.isEmpty() ? "none" : String.join(", ", texts);
    }
}
