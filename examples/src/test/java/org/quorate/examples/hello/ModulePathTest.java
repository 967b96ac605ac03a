package org.quorate.examples.hello;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.testkit.JavaProgram;
import org.quorate.testkit.LoopbackAddress;

/** The libraries work as named modules too: found, resolved, and their services loaded by name. */
@Tag("slow")
class ModulePathTest {
    @Test
    void aNodeRunsFromTheModulePath(@TempDir Path folder) throws IOException, InterruptedException {
        JavaProgram.Result result = JavaProgram.run(List.of(
                "--module-path",
                NamedModules.path(),
                "--add-modules",
                NamedModules.NAME,
                "-cp",
                Path.of("target", "classes").toAbsolutePath().toString(),
                HelloCluster.class.getName(),
                folder.toString(),
                LoopbackAddress.random()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).containsPattern("(?m)^hello$").doesNotContain("Netty's native library");
    }
}
