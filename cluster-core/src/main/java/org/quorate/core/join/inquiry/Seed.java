package org.quorate.core.join.inquiry;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.JoinRequest;

/** A seed as the user has written it, split into its host name or address and its port. */
public record Seed(String text, String host, int port) {
    private static final Pattern FORM = Pattern.compile(
            "(?:\\[([\\w.%-]*:[\\w:.%-]*)]|([\\w.-]+))(?::([0-9]{1,5}))?|([0-9a-fA-F]*:[0-9a-fA-F]*:[\\w:.%-]*)");

    /**
     * Reads {@code HOST}, {@code HOST:PORT} or {@code [IPV6]:PORT}. The default port is 5404.
     *
     * @throws IllegalArgumentException if it has another form
     */
    public static Seed parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (parts.matches()) {
            int port = parts.group(3) == null ? JoinRequest.DEFAULT_PORT : Integer.parseInt(parts.group(3));
            String host = parts.group(parts.group(1) != null ? 1 : parts.group(2) != null ? 2 : 4);
            if (port >= 1 && port <= 65_535) return new Seed(text, host, port);
        }
        throw new IllegalArgumentException(
                "the seed \"" + text + "\" is invalid; write HOST, HOST:PORT or [IPV6]:PORT, with a port in 1..65535");
    }
}
