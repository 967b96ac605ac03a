package org.quorate.core.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The recorded bytes of one version of a format: a file with a name and hexadecimal digits in each line. With {@code
 * -Dsamples.record=true}, missing samples are added. Existing ones are never replaced.
 */
public final class Samples {
    /** Relative to the module, where tests run. */
    public static final Path DIRECTORY = Path.of("src/test/resources/formats");

    private final Path file;

    /** Decodes a sample. */
    public interface Reader {
        Object read(byte[] sample) throws Exception;
    }

    private Samples(Path file) {
        this.file = file;
    }

    /** Returns the samples of a version of a format. */
    public static Samples of(String format, int version) {
        return new Samples(DIRECTORY.resolve(format + "-" + version + ".txt"));
    }

    /** Checks a current version: {@code value} is written as the sample, and the sample is read as {@code value}. */
    public <T> void assertBothWays(String name, T value, Function<T, byte[]> writer, Reader reader) {
        assertWritten(name, writer.apply(value));
        assertRead(name, value, reader);
    }

    /** Checks that the sample is read as {@code value}. */
    public void assertRead(String name, Object value, Reader reader) {
        byte[] sample = bytes(name);
        Object read = assertDoesNotThrow(() -> reader.read(sample), name + " in " + file);
        assertThat(read)
                .as("%s in %s", name, file)
                .usingRecursiveComparison()
                .withStrictTypeChecking()
                .isEqualTo(value);
    }

    /** Checks that these are the bytes of the sample. */
    public void assertWritten(String name, byte[] written) {
        String digits = HexFormat.of().formatHex(written);
        if (Boolean.getBoolean("samples.record") && find(name).isEmpty()) add(name + " " + digits);
        assertThat(digits)
                .as("%s in %s; a changed format needs a new version and new samples", name, file)
                .isEqualTo(HexFormat.of().formatHex(bytes(name)));
    }

    /** Returns a sample. */
    public byte[] bytes(String name) {
        return find(name)
                .orElseThrow(() -> new AssertionError(file + " lacks " + name + "; add it with -Dsamples.record=true"));
    }

    private Optional<byte[]> find(String name) {
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            return lines.stream()
                    .filter(line -> line.startsWith(name + " "))
                    .map(line -> HexFormat.of().parseHex(line.substring(name.length() + 1)))
                    .findFirst();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void add(String line) {
        try {
            Files.createDirectories(DIRECTORY);
            Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }
}
