package org.quorate.console;

import java.util.Locale;

/** How much attention an event or a note needs. */
enum Severity {
    INFO,
    GOOD,
    WARN,
    FAULT;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
