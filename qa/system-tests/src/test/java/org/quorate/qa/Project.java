package org.quorate.qa;

import java.nio.file.Path;

/** Where the sources are, seen from a module in {@code qa}. */
public final class Project {
    public static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    public static final Path EXAMPLES = ROOT.resolve("examples");

    private Project() {}
}
