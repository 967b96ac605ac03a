package org.quorate;

import java.util.List;

/**
 * The result of {@link StoreAdmin#importFrom}. Immutable.
 *
 * <p>Only Quorate implements this interface.
 */
public interface ImportReport {
    /** Returns the change in which all entries have appeared. */
    Commit commit();

    /** Returns the number of imported values and directories. */
    int entries();

    /** Returns a line with path and reason for each entry that {@link ImportOptions#skipInvalid} has left out. */
    List<String> skipped();

    /** Returns what the administrator should know, for example that private keys are now on all nodes. */
    List<String> warnings();
}
