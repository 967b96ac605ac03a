package org.quorate.core.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object of strings, whole numbers, booleans, objects, and lists of strings or objects. Parsing has limits: 256
 * KiB by default, 8 levels, 20,000 values. Duplicate fields, null and fractions are refused. Error messages quote no
 * values, which may be secret. Not thread-safe while fields are added.
 */
public final class StrictJson {
    /** Default limit for the length of a text in bytes. */
    public static final int MAX_BYTES = 256 * 1024;

    private static final int MAX_STRING_CHARS = 2 << 20;
    private static final int MAX_DEPTH = 8;
    private static final int MAX_VALUES = 20_000;
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(MAX_STRING_CHARS)
                    .maxNameLength(256)
                    .maxNumberLength(20)
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            .build();

    private final Map<String, Object> fields = new TreeMap<>();

    /** Creates an empty object. */
    public StrictJson() {}

    /** The text or a field is invalid. The message names the problem. */
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        public Malformed(String message) {
            super(message);
        }
    }

    /** Parses a text in UTF-8. */
    public static StrictJson parse(byte[] text) throws Malformed {
        return parse(text, MAX_BYTES);
    }

    /** Parses a text in UTF-8 of at most {@code maxBytes}. */
    public static StrictJson parse(byte[] text, int maxBytes) throws Malformed {
        return parse(text, maxBytes, MAX_VALUES);
    }

    /** Parses a text in UTF-8 of at most {@code maxBytes} with at most {@code maxValues} values. */
    public static StrictJson parse(byte[] text, int maxBytes, int maxValues) throws Malformed {
        if (text.length > maxBytes)
            throw new Malformed("the JSON text has " + text.length + " bytes; at most " + maxBytes + " are allowed");
        // Decoded here, because the library also accepts other encodings.
        String characters;
        try {
            characters = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(text))
                    .toString();
        } catch (CharacterCodingException wrong) {
            throw new Malformed("the text is not UTF-8");
        }
        try (JsonParser in = FACTORY.createParser(characters)) {
            if (in.nextToken() != JsonToken.START_OBJECT) throw new Malformed("the text is not a JSON object");
            StrictJson read = new Reading(maxValues).object(in);
            if (in.nextToken() != null) throw new Malformed("additional text after the JSON object");
            return read;
        } catch (JsonProcessingException wrong) {
            throw new Malformed("the text is not valid JSON");
        } catch (IOException e) {
            throw new UncheckedIOException(e); // reading from memory does not fail
        }
    }

    /** Returns the object as text in UTF-8, with its fields in alphabetical order. */
    public byte[] text() {
        Wiped out = new Wiped();
        try (JsonGenerator generator = FACTORY.createGenerator(out)) {
            write(generator, this);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // writing to memory does not fail
        }
        byte[] text = out.toByteArray();
        out.wipe();
        return text;
    }

    /** Sets a field. */
    public StrictJson with(String name, String value) {
        fields.put(name, value);
        return this;
    }

    /** Sets a field. */
    public StrictJson with(String name, long value) {
        fields.put(name, value);
        return this;
    }

    /** Sets a field. */
    public StrictJson with(String name, boolean value) {
        fields.put(name, value);
        return this;
    }

    /** Sets a field. */
    public StrictJson with(String name, StrictJson value) {
        fields.put(name, value);
        return this;
    }

    /** Sets a field to a list of strings. */
    public StrictJson withStrings(String name, List<String> values) {
        fields.put(name, List.copyOf(values));
        return this;
    }

    /** Sets a field to a list of objects. */
    public StrictJson withObjects(String name, List<StrictJson> values) {
        fields.put(name, List.copyOf(values));
        return this;
    }

    /** Returns the names of all fields. */
    public List<String> names() {
        return List.copyOf(fields.keySet());
    }

    /** Returns whether the field exists. */
    public boolean has(String name) {
        return fields.containsKey(name);
    }

    /** Returns a required string of at most {@code maxChars}. */
    public String string(String name, int maxChars) throws Malformed {
        if (!(fields.get(name) instanceof String value)) throw wrong(name);
        if (value.length() > maxChars) throw wrong(name);
        return value;
    }

    /** Returns an optional string, empty if it is missing. */
    public String stringOrEmpty(String name, int maxChars) throws Malformed {
        return has(name) ? string(name, maxChars) : "";
    }

    /** Returns a required number within a range. */
    public long number(String name, long least, long most) throws Malformed {
        if (!(fields.get(name) instanceof Long value) || value < least || value > most) throw wrong(name);
        return value;
    }

    /** Returns an optional number. */
    public OptionalInt optionalInt(String name, int least, int most) throws Malformed {
        return has(name) ? OptionalInt.of((int) number(name, least, most)) : OptionalInt.empty();
    }

    /** Returns a boolean, false if it is missing. */
    public boolean isTrue(String name) throws Malformed {
        if (!has(name)) return false;
        if (!(fields.get(name) instanceof Boolean value)) throw wrong(name);
        return value;
    }

    /** Returns a required object. */
    public StrictJson object(String name) throws Malformed {
        if (!(fields.get(name) instanceof StrictJson value)) throw wrong(name);
        return value;
    }

    /** Returns an optional object. */
    public Optional<StrictJson> optionalObject(String name) throws Malformed {
        return has(name) ? Optional.of(object(name)) : Optional.empty();
    }

    /** Returns a list of strings, empty if it is missing. */
    public List<String> strings(String name, int mostValues, int maxChars) throws Malformed {
        List<String> all = new ArrayList<>();
        for (Object each : list(name, mostValues)) {
            if (!(each instanceof String value) || value.length() > maxChars) throw wrong(name);
            all.add(value);
        }
        return all;
    }

    /** Returns a list of objects, empty if it is missing. */
    public List<StrictJson> objects(String name, int mostValues) throws Malformed {
        List<StrictJson> all = new ArrayList<>();
        for (Object each : list(name, mostValues)) {
            if (!(each instanceof StrictJson value)) throw wrong(name);
            all.add(value);
        }
        return all;
    }

    /** Returns strings by link number, empty if the field is missing. */
    public SortedMap<Integer, String> byLink(String name, int maxChars) throws Malformed {
        TreeMap<Integer, String> all = new TreeMap<>();
        if (!has(name)) return all;
        StrictJson inner = object(name);
        for (String link : inner.names()) {
            if (!link.matches("[0-7]")) throw wrong(name);
            all.put(link.charAt(0) - '0', inner.string(link, maxChars));
        }
        return all;
    }

    /** Sets a field to an object whose names are link numbers. */
    public StrictJson withByLink(String name, SortedMap<Integer, String> values) {
        StrictJson inner = new StrictJson();
        values.forEach((link, value) -> inner.with(link.toString(), value));
        return with(name, inner);
    }

    private List<?> list(String name, int mostValues) throws Malformed {
        if (!has(name)) return List.of();
        if (!(fields.get(name) instanceof List<?> values) || values.size() > mostValues) throw wrong(name);
        return values;
    }

    private static Malformed wrong(String name) {
        return new Malformed("the field " + name + " is missing or invalid");
    }

    private static void write(JsonGenerator out, Object value) throws IOException {
        if (value instanceof String text) out.writeString(text);
        else if (value instanceof Long number) out.writeNumber(number);
        else if (value instanceof Boolean flag) out.writeBoolean(flag);
        else if (value instanceof List<?> list) {
            out.writeStartArray();
            for (Object each : list) write(out, each);
            out.writeEndArray();
        } else if (value instanceof StrictJson object) {
            out.writeStartObject();
            for (Map.Entry<String, Object> field : object.fields.entrySet()) {
                out.writeFieldName(field.getKey());
                write(out, field.getValue());
            }
            out.writeEndObject();
        } else throw new IllegalStateException("no such value can be set");
    }

    /** Lists only the names of the fields, because values may be secret. */
    @Override
    public String toString() {
        return "JSON object with " + fields.keySet();
    }

    /** Counts the values while parsing. */
    private static final class Reading {
        private final int maxValues;
        private int values;

        Reading(int maxValues) {
            this.maxValues = maxValues;
        }

        StrictJson object(JsonParser in) throws IOException, Malformed {
            StrictJson read = new StrictJson();
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                String name = in.currentName();
                @Nullable Object value = value(in, in.nextToken());
                if (value != null) read.fields.put(name, value);
            }
            return read;
        }

        private Object value(JsonParser in, JsonToken token) throws IOException, Malformed {
            if (++values > maxValues) throw new Malformed("the text has more than " + maxValues + " values");
            return switch (token) {
                case VALUE_STRING -> in.getText();
                case VALUE_NUMBER_INT -> in.getLongValue();
                case VALUE_TRUE -> true;
                case VALUE_FALSE -> false;
                case START_OBJECT -> object(in);
                case START_ARRAY -> list(in);
                default -> throw new Malformed("a value is not a string, whole number, boolean, list or object");
            };
        }

        private List<Object> list(JsonParser in) throws IOException, Malformed {
            List<Object> all = new ArrayList<>();
            for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken())
                all.add(value(in, token));
            return all;
        }
    }

    /** A buffer that can be wiped. */
    private static final class Wiped extends ByteArrayOutputStream {
        void wipe() {
            Arrays.fill(buf, (byte) 0);
        }
    }

    /** Returns the version of this file or message: the field {@code format}, or 1 without it. */
    public long format() throws Malformed {
        return has("format") ? number("format", 1, Integer.MAX_VALUE) : 1;
    }

    /** Returns this object, unless its {@link #format} is newer than {@code known}. */
    public StrictJson upToFormat(int known) throws Malformed {
        if (format() > known)
            throw new Malformed("it has format " + format() + ", but this version of Quorate reads up to format "
                    + known + "; upgrade this node");
        return this;
    }
}
