package org.quorate.qa;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java code in the pages for users compiles. */
class DocumentedCodeTest {
    private static final Pattern CODE = Pattern.compile("(?s)```java\n(.*?)```");

    /** What the pages take for granted. */
    private static final String FRAME = """
            import static org.junit.jupiter.api.Assertions.*;
            import java.io.DataInputStream;
            import java.io.DataOutputStream;
            import java.io.IOException;
            import java.io.InputStream;
            import java.io.OutputStream;
            import java.nio.file.Files;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.*;
            import org.quorate.*;
            import org.quorate.agent.EmbeddedAgent;
            import org.quorate.console.*;
            import org.quorate.proxmox.*;
            import org.quorate.testing.TestCluster;

            abstract class Page {
                ClusterManager node;
                String info, token;
                GroupMember member;
                byte[] article;
                org.slf4j.Logger log;
                abstract byte[] priceOf(byte[] article);
            %s}
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "docs/getting-started.md",
                "docs/deploying.md",
                "docs/operating.md",
                "docs/store.md",
                "docs/moving.md",
                "docs/agent.md",
                "docs/console.md",
                "docs/proxmox.md",
                "docs/quorum-device.md"
            })
    void compiles(String page) throws IOException {
        List<String> blocks = CODE.matcher(Files.readString(Project.ROOT.resolve(page)))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).isNotEmpty();
        StringBuilder methods = new StringBuilder();
        for (String block : blocks)
            methods.append("void block%d() throws Exception {%n%s}%n".formatted(methods.length(), block));
        assertThat(errors(FRAME.formatted(methods))).isEmpty();
    }

    private static List<String> errors(String source) throws IOException {
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        JavaFileObject file = new SimpleJavaFileObject(URI.create("string:///Page.java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return source;
            }
        };
        List<String> options = List.of("-proc:none", "-implicit:none", "-cp", System.getProperty("java.class.path"));
        JavacTask task = (JavacTask)
                ToolProvider.getSystemJavaCompiler().getTask(null, null, found, options, null, List.of(file));
        task.analyze(); // writes no class files
        return found.getDiagnostics().stream()
                .filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
                .map(each -> each.getMessage(null) + ": "
                        + source.lines()
                                .skip(each.getLineNumber() - 1)
                                .findFirst()
                                .orElse(""))
                .toList();
    }
}
