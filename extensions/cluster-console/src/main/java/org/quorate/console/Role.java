package org.quorate.console;

import java.util.Locale;

/** What a user of the console may do. */
public enum Role {
    /** Reads everything except join information and the cluster's own entries in the store. */
    VIEWER,
    /** Reads and changes everything. */
    ADMIN;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
