package org.quorate.console;

import java.util.concurrent.ThreadFactory;

/** Creates the console's threads, which keep no JVM alive. */
final class Daemons {
    private Daemons() {}

    static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
