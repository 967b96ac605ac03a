package org.quorate.core.config;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address and port of one host as text: {@code 10.0.0.1:5404} or {@code [fd00::1]:5404}. Never asks DNS. */
public final class NumericAddress {
    private static final String BYTE = "(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    /** The JDK takes text in brackets for an IPv6 address, and does not look it up if it is none. */
    private static final Pattern FORM = Pattern.compile(
            "((?:" + BYTE + "\\.){3}" + BYTE + "|\\[[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,43}]):([1-9][0-9]{0,4})");

    private NumericAddress() {}

    /** Returns the text of a resolved address, without an IPv6 zone, which means nothing to other hosts. */
    public static String text(InetSocketAddress address) {
        String host = address.getAddress().getHostAddress();
        if (address.getAddress() instanceof Inet6Address) host = "[" + host.replaceFirst("%.*", "") + "]";
        return host + ":" + address.getPort();
    }

    /** Reads {@link #text}; empty if it has another form or is not {@linkplain #isOfOneHost of one host}. */
    public static Optional<InetSocketAddress> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) return Optional.empty();
        try {
            return Optional.of(InetAddress.getByName(parts.group(1)))
                    .filter(NumericAddress::isOfOneHost)
                    .map(host -> new InetSocketAddress(host, Integer.parseInt(parts.group(2))));
        } catch (UnknownHostException invalid) {
            return Optional.empty();
        }
    }

    /** Returns false for wildcard, multicast and broadcast addresses. */
    public static boolean isOfOneHost(InetAddress address) {
        return !address.isAnyLocalAddress()
                && !address.isMulticastAddress()
                && !address.getHostAddress().equals("255.255.255.255");
    }
}
