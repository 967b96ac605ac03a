package org.quorate.qa;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.cli.Main;

/**
 * The command lines of the JVMs that tests start. They are short-lived, so they have the {@link ClassArchive} and no
 * optimising compiler.
 */
public final class TestJvm {
    private static final List<String> ALL = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .toList();
    /** The jars that are not tests. Each class path begins with them, as the archive requires. */
    static final List<String> JARS = ALL.stream()
            .filter(entry -> entry.endsWith(".jar") && !isTests(entry))
            .toList();

    private TestJvm() {}

    /** Returns a modifiable command that runs {@code main} with the classes of this JVM. */
    public static List<String> command(Class<?> main, String... options) {
        return command(classPath(ALL.stream()), main.getName(), options);
    }

    /** Returns a modifiable command that runs {@code quorate} without the classes of tests, so that none can help it. */
    public static List<String> quorate(String... options) {
        return command(classPath(ALL.stream().filter(entry -> !isTests(entry))), Main.class.getName(), options);
    }

    /** Returns a modifiable command for other classes than those of this JVM, such as those of a release. */
    public static List<String> command(String classPath, String main, String... options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        if (classPath.startsWith(classPath(Stream.of()))) command.addAll(ClassArchive.options());
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", classPath, main));
        return command;
    }

    private static String classPath(Stream<String> entries) {
        return Stream.concat(JARS.stream(), entries).distinct().collect(Collectors.joining(File.pathSeparator));
    }

    private static boolean isTests(String entry) {
        return entry.endsWith("test-classes") || entry.endsWith("-tests.jar");
    }
}
