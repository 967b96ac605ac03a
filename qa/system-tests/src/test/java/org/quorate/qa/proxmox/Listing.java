package org.quorate.qa.proxmox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A whole tree, in a form that compares.
 *
 * @param version of the database
 * @param entries each with path, type, version, writer, time and the digest of its content
 */
record Listing(long version, Set<String> entries) {
    /** The version comes first. */
    static Listing of(List<String> lines) {
        return new Listing(Long.parseLong(lines.get(0)), Set.copyOf(lines.subList(1, lines.size())));
    }

    /** Writes the bytes of a path as in a URI, because they need not be UTF-8. */
    static String encode(byte[] path) {
        return URLEncoder.encode(new String(path, ISO_8859_1), ISO_8859_1)
                .replace("+", "%20")
                .replace("%2F", "/");
    }

    static byte[] decode(String path) {
        return URLDecoder.decode(path, ISO_8859_1).getBytes(ISO_8859_1);
    }

    /** SHA3-256, which {@code sqlite3} also computes. */
    static String digest(byte[] content) {
        try {
            return HexFormat.of()
                    .withUpperCase()
                    .formatHex(MessageDigest.getInstance("SHA3-256").digest(content));
        } catch (NoSuchAlgorithmException absent) {
            throw new IllegalStateException(absent);
        }
    }

    /** Returns the first entries that only one of the two has. */
    String differenceTo(Listing other) {
        return "versions " + version + " and " + other.version + "\n"
                + Stream.concat(without(other, "< "), other.without(this, "> ")).collect(Collectors.joining("\n"));
    }

    private Stream<String> without(Listing other, String mark) {
        return entries.stream()
                .filter(each -> !other.entries.contains(each))
                .sorted()
                .limit(10)
                .map(each -> mark + each);
    }

    @Override
    public String toString() {
        return entries.size() + " entries in version " + version;
    }
}
