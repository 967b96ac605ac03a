package org.quorate;

import org.quorate.internal.StorePath;

/** Options of {@link StoreAdmin#importFrom}. Immutable: each method returns a copy. */
public final class ImportOptions {
    private static final ImportOptions DEFAULTS = new ImportOptions("", false);

    private final String directory;
    private final boolean skipsInvalid;

    private ImportOptions(String directory, boolean skipsInvalid) {
        this.directory = directory;
        this.skipsInvalid = skipsInvalid;
    }

    /** Returns the options that import into the root, and skip nothing. */
    public static ImportOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy that imports into a directory, which is created if necessary. The root is {@code ""}.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public ImportOptions into(String path) {
        return new ImportOptions(StorePath.any(path), skipsInvalid);
    }

    /**
     * Returns a copy that leaves out what cannot be read or what the store cannot hold, instead of refusing the import.
     * A damaged file is still refused.
     */
    public ImportOptions skipInvalid() {
        return new ImportOptions(directory, true);
    }

    /** See {@link #into}. */
    public String directory() {
        return directory;
    }

    /** See {@link #skipInvalid}. */
    public boolean skipsInvalid() {
        return skipsInvalid;
    }
}
