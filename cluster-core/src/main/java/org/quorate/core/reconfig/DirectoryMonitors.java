package org.quorate.core.reconfig;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** One monitor for each data directory, so that a slow disk delays no other node in this JVM. Thread-safe. */
final class DirectoryMonitors {
    private static final Map<Path, WeakReference<Object>> MONITORS = new HashMap<>();

    private DirectoryMonitors() {}

    /** Returns the monitor of {@code directory}, which stays the same as long as any caller keeps it. */
    static synchronized Object of(Path directory) {
        MONITORS.values().removeIf(unused -> unused.refersTo(null));
        Path key = directory.toAbsolutePath().normalize();
        WeakReference<Object> known = MONITORS.get(key);
        Object monitor = known == null ? null : known.get();
        if (monitor == null) {
            monitor = new Object();
            MONITORS.put(key, new WeakReference<>(monitor));
        }
        return monitor;
    }
}
