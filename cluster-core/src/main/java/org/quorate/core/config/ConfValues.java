package org.quorate.core.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.core.config.ConfSection.ConfKey;

/**
 * The values of several sections of one name, which count as one section: the last value of a key counts. The values
 * were checked against their {@link KeyRule} before, so numbers are valid here.
 */
final class ConfValues {
    private final String sourceName;
    private final int line;
    private final List<ConfSection> sections;

    ConfValues(String sourceName, int line, List<ConfSection> sections) {
        this.sourceName = sourceName;
        this.line = line;
        this.sections = sections;
    }

    /** Returns the values of all sections {@code name} of {@code file}. */
    static ConfValues ofTop(String sourceName, ConfSection file, String name) {
        List<ConfSection> all = file.sections(name);
        return new ConfValues(sourceName, all.isEmpty() ? 0 : all.get(0).line(), all);
    }

    boolean isEmpty() {
        return sections.isEmpty();
    }

    /** Returns all inner sections {@code name}, in order. */
    List<ConfSection> inner(String name) {
        return sections.stream().flatMap(s -> s.sections(name).stream()).toList();
    }

    Optional<ConfKey> key(String name) {
        Optional<ConfKey> last = Optional.empty();
        for (ConfSection each : sections) {
            Optional<ConfKey> here = each.key(name);
            if (here.isPresent()) last = here;
        }
        return last;
    }

    String text(String name, String otherwise) {
        return key(name).map(ConfKey::value).orElse(otherwise);
    }

    long number(String name, long otherwise) {
        return key(name).map(k -> Long.parseLong(k.value())).orElse(otherwise);
    }

    /** Returns a number, unless it is missing or 0, which means the default for most keys. */
    Optional<Long> positive(String name) {
        return key(name).map(k -> Long.parseLong(k.value())).filter(n -> n > 0);
    }

    /** Returns a number as an int. Larger values become the maximum, which no cluster reaches. */
    int positiveInt(String name, int otherwise) {
        return (int) Math.min(Integer.MAX_VALUE, positive(name).orElse((long) otherwise));
    }

    Optional<Duration> millis(String name) {
        return positive(name).map(Duration::ofMillis);
    }

    /** Returns the line of the key {@code name}, or the first line of the section if it is missing. */
    int lineOf(String name) {
        return key(name).map(ConfKey::line).orElse(line);
    }

    /** Creates an exception for the line {@code where}; 0 for the whole source. */
    ClusterException refused(int where, String message) {
        return new ClusterException(
                Code.CONFIGURATION_INVALID, sourceName + (where == 0 ? "" : ":" + where) + ": " + message);
    }

    /** Creates a value. Adds the line to the message if the value refuses its arguments. */
    <T> T at(int where, Supplier<T> maker) {
        try {
            return maker.get();
        } catch (ClusterException contradiction) {
            throw refused(where, String.valueOf(contradiction.getMessage()));
        }
    }
}
