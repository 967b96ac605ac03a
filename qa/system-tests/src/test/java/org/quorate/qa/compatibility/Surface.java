package org.quorate.qa.compatibility;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What programs can rely on, as subjects with items: a command with its flags, or a JSON object with its fields as
 * {@code name:type}. In a file, each subject is a line {@code subject => item item}. Thread-safe.
 */
final class Surface {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String SEPARATOR = " => ";

    private final Map<String, Set<String>> items = new TreeMap<>();

    /** Subjects that were null or an empty array, so that their fields could not be seen. */
    private final Set<String> vacant = new HashSet<>();

    synchronized void add(String subject, String item) {
        items.computeIfAbsent(subject, any -> new TreeSet<>()).add(item);
    }

    /** Adds lines of a file. */
    void addLines(List<String> lines) {
        for (String line : lines) {
            String[] parts = line.split(SEPARATOR, 2);
            for (String item : parts[1].split(" ")) add(parts[0], item);
        }
    }

    synchronized List<String> lines() {
        List<String> lines = new ArrayList<>();
        items.forEach((subject, all) -> lines.add(subject + SEPARATOR + String.join(" ", all)));
        return lines;
    }

    /** Adds the fields of a JSON object, and of all objects in it. */
    synchronized void addJson(String subject, String json) {
        try (JsonParser in = JSON.createParser(json)) {
            in.nextToken();
            String unused = read(subject + " $", in);
        } catch (IOException e) {
            throw new UncheckedIOException(subject + ": " + json, e);
        }
    }

    /** Reads a value and returns its type. */
    private String read(String path, JsonParser in) throws IOException {
        switch (in.currentToken()) {
            case START_OBJECT -> {
                while (in.nextToken() != JsonToken.END_OBJECT) {
                    String name = in.currentName();
                    in.nextToken();
                    String type = read(path + "." + name, in);
                    // a counter, such as ring.pauses, may be missing until it is above 0
                    if (!name.contains(".")) add(path, name + ":" + type);
                }
                return "object";
            }
            case START_ARRAY -> {
                if (in.nextToken() == JsonToken.END_ARRAY) vacant.add(path);
                for (; in.currentToken() != JsonToken.END_ARRAY; in.nextToken()) {
                    String element = read(path + "[]", in);
                    if (!element.equals("object")) add(path + "[]", "each:" + element);
                }
                return "array";
            }
            case VALUE_NULL -> {
                vacant.add(path);
                return "null";
            }
            default -> {
                return in.currentToken().isNumeric()
                        ? "number"
                        : in.currentToken().isBoolean() ? "boolean" : "text";
            }
        }
    }

    /** Returns the items of {@code other} that are not here, letter for letter. */
    synchronized Surface additionsOf(Surface other) {
        Surface added = new Surface();
        other.items.forEach((subject, all) -> all.stream()
                .filter(item -> !items.getOrDefault(subject, Set.of()).contains(item))
                .forEach(item -> added.add(subject, item)));
        return added;
    }

    /** Returns the items of {@code promised} that are gone or have another type. Null is a value of every type. */
    synchronized List<String> lacks(Surface promised) {
        Surface gone = new Surface();
        additionsOf(promised)
                .items
                .forEach((subject, all) -> all.stream()
                        .filter(item -> !isExcused(subject, item))
                        .forEach(item -> gone.add(subject, item)));
        return gone.lines();
    }

    private boolean isExcused(String subject, String item) {
        Set<String> seen = items.get(subject);
        if (seen == null)
            return vacant.stream()
                    .anyMatch(path ->
                            subject.equals(path) || subject.startsWith(path + ".") || subject.startsWith(path + "["));
        String field = item.substring(0, item.lastIndexOf(':') + 1);
        return item.endsWith(":null")
                ? seen.stream().anyMatch(other -> other.startsWith(field))
                : seen.stream()
                        .filter(other -> other.startsWith(field))
                        .toList()
                        .equals(List.of(field + "null"));
    }
}
