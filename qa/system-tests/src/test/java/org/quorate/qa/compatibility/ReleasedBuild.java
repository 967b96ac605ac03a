package org.quorate.qa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.quorate.qa.Project;

/**
 * The jars of the last release, built from git history into {@code target} and kept there. The property {@code
 * released.checkout} names a checkout that is already built.
 */
final class ReleasedBuild {
    private static final String COMMIT = "37d554fa";
    private static final Path LOG = Path.of("target", "released-build.log").toAbsolutePath();

    private ReleasedBuild() {}

    /** Returns the class path of the command line. Skips the test if there is no history. */
    static String classPath() throws IOException, InterruptedException {
        String ready = System.getProperty("released.checkout");
        Path target = (ready != null ? Path.of(ready) : build())
                .resolve("examples/target")
                .toAbsolutePath();
        assertThat(target.resolve("lib")).isDirectory();
        return target.resolve("classes") + File.pathSeparator + target.resolve("lib") + "/*";
    }

    private static Path build() throws IOException, InterruptedException {
        Path checkout = Path.of("target", "released-" + COMMIT).toAbsolutePath();
        Path complete = checkout.resolve("complete");
        if (Files.exists(complete)) return checkout;
        Files.createDirectories(checkout);
        String sources = checkout.resolve("sources.tar").toString();
        boolean hasHistory = run(Project.ROOT, "git", "archive", "--output", sources, COMMIT);
        if (!hasHistory) System.err.println("SKIPPED: the rolling upgrade needs git and the commit " + COMMIT);
        assumeTrue(hasHistory, "git or the commit " + COMMIT + " is missing");
        assertThat(run(checkout, "tar", "-xf", sources)
                        && run(checkout, "mvn", "-B", "-Plauncher", "-pl", "examples", "-am", "package"))
                .as("the build of %s; see %s", COMMIT, LOG)
                .isTrue();
        Files.createFile(complete);
        return checkout;
    }

    private static boolean run(Path directory, String... command) throws InterruptedException {
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(LOG.toFile())
                    .start();
        } catch (IOException notInstalled) {
            return false;
        }
        try {
            return process.waitFor(15, TimeUnit.MINUTES) && process.exitValue() == 0;
        } finally {
            process.destroyForcibly();
        }
    }
}
