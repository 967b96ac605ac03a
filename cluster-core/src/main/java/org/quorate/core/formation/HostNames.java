package org.quorate.core.formation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.util.Locale;
import java.util.zip.CRC32;
import org.quorate.core.config.NameRule;

/** Makes the name of a new node from any host name. */
final class HostNames {
    private HostNames() {}

    /** Returns the host name without its domain, if that is a valid name. A number after the first dot is no domain. */
    static String usual(String hostName, InetAddress address, String suffix) {
        String first = hostName.split("\\.", 2)[0];
        if (hostName.matches("[^.]*\\.[0-9]+(\\..*)?")) return whole(hostName, address, suffix);
        if (suffix.isEmpty())
            return NameRule.problemOfHostName(first).isEmpty() ? first : whole(hostName, address, suffix);
        String name = first.substring(0, Math.min(first.length(), NameRule.NODE.maxChars() - suffix.length())) + suffix;
        return NameRule.NODE.problemOf(name).isEmpty() ? name : whole(hostName, address, suffix);
    }

    /**
     * Returns the whole host name with hyphens for its dots. A checksum stands for anything else that had to go. A host
     * without a name of its own is named after its address.
     */
    static String whole(String hostName, InetAddress address, String suffix) {
        boolean isNameless =
                hostName.isEmpty() || hostName.toLowerCase(Locale.ROOT).matches("localhost(\\..*)?");
        String source = isNameless
                ? "node." + address.getHostAddress().replaceFirst("%.*", "").replace(':', '.')
                : hostName;
        String name = source.replace('.', '-');
        if (NameRule.NODE.problemOf(name + suffix).isEmpty()) return name + suffix;
        CRC32 checksum = new CRC32();
        checksum.update(source.getBytes(UTF_8));
        String end = String.format(Locale.ROOT, "%08x%s", checksum.getValue(), suffix);
        String start = name.replaceAll("[^A-Za-z0-9]+", "-").replaceFirst("^-", "");
        start = start.substring(0, Math.min(start.length(), NameRule.NODE.maxChars() - end.length() - 1));
        return start.isEmpty() || start.endsWith("-") ? start + end : start + "-" + end;
    }
}
