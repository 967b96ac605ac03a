package org.quorate.core.store.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

/** The path of a directory, as a link to the path above it: all entries of a listing or a change share it. Immutable. */
final class Location {
    static final Location ROOT = new Location(null, new byte[0]);

    private final @Nullable Location above;
    /** One or more names in UTF-8. */
    private final byte[] last;

    private Location(@Nullable Location above, byte[] last) {
        this.above = above;
        this.last = last;
    }

    static Location of(String path) {
        return new Location(null, path.getBytes(UTF_8));
    }

    /** Returns the path of an entry of this directory. {@code name} must not be changed. */
    Location resolve(byte[] name) {
        return new Location(last.length == 0 ? null : this, name);
    }

    /** Returns the path. */
    @Override
    public String toString() {
        int length = -1;
        for (Location each = this; each != null; each = each.above) length += each.last.length + 1;
        byte[] path = new byte[length];
        for (Location each = this; each != null; each = each.above) {
            length -= each.last.length;
            System.arraycopy(each.last, 0, path, length, each.last.length);
            if (length > 0) path[--length] = '/';
        }
        return new String(path, UTF_8);
    }
}
