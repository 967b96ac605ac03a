package org.quorate.proxmox.pmxcfs;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The path of a guest's configuration: {@code nodes/NODE/KIND/ID.conf}.
 *
 * @param kind {@code qemu-server}, {@code lxc} or {@code openvz}
 */
public record GuestPath(long id, String node, String kind) {
    private static final long MAX_ID = 0xFFFF_FFFFL;
    private static final Pattern PATH =
            Pattern.compile("nodes/((?!-)[A-Za-z0-9-]++(?<!-))/(qemu-server|lxc|openvz)/+([1-9][0-9]{0,9})\\.conf/*");

    /** Returns empty for all other paths. */
    public static Optional<GuestPath> of(String path) {
        Matcher match = PATH.matcher(path);
        if (!match.matches()) return Optional.empty();
        return Optional.of(new GuestPath(Long.parseLong(match.group(3)), match.group(1), match.group(2)))
                .filter(guest -> guest.id <= MAX_ID);
    }

    public String path() {
        return "nodes/" + node + "/" + kind + "/" + id + ".conf";
    }
}
