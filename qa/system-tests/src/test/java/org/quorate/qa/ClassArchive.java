package org.quorate.qa;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.quorate.cli.Main;
import org.quorate.testkit.JavaProgram;

/**
 * An archive of the classes that a node loads, which saves much of each start of a {@link TestJvm}. JUnit finds this
 * extension by itself, so no test has to wait for the archive. There is none unless the modules have been packaged.
 */
public final class ClassArchive implements BeforeAllCallback {
    private static final Path WORK = Project.ROOT.resolve("qa/system-tests/target/class-archive");
    private static volatile List<String> options = List.of();

    static List<String> options() {
        return options;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        provide();
    }

    private static synchronized void provide() throws IOException, InterruptedException {
        if (!options.isEmpty()
                || !Main.class.getResource("Main.class").getProtocol().equals("jar")) return;
        List<String> inputs = new ArrayList<>(List.of(Runtime.version().toString()));
        TestJvm.JARS.forEach(jar -> inputs.add(jar + new File(jar).lastModified()));
        Path archive = WORK.resolve(Integer.toHexString(inputs.hashCode()) + ".jsa");
        Files.createDirectories(WORK);
        try (FileChannel turn = FileChannel.open(WORK.resolve("lock"), CREATE, WRITE)) {
            turn.lock(); // test classes run in several JVMs
            if (!Files.exists(archive)) make(archive);
        }
        // A JVM that cannot use the archive would say so in the output that a test reads.
        options = List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off");
    }

    /** Like the launcher's {@code make_entry}. */
    private static void make(Path archive) throws IOException, InterruptedException {
        try (var former = Files.newDirectoryStream(WORK, "*.jsa")) {
            for (Path each : former) Files.delete(each);
        }
        Path list = WORK.resolve("classes");
        Path draft = WORK.resolve("draft");
        String classPath = String.join(File.pathSeparator, TestJvm.JARS);
        java("-XX:DumpLoadedClassList=" + list, "-cp", classPath, Main.class.getName(), "rehearse");
        List<String> loaded = Files.readAllLines(list);
        Files.write(
                list,
                loaded.stream()
                        .filter(line -> !line.matches("@lambda-proxy .*picocli/.*"))
                        .toList());
        java("-Xshare:dump", "-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + draft, "-cp", classPath);
        Files.move(draft, archive);
    }

    private static void java(String... arguments) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        words.addAll(List.of(arguments));
        JavaProgram.Result result = JavaProgram.run(Duration.ofMinutes(5), List.of(), words);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
