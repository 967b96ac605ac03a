package org.quorate.proxmox;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** A JSON value of Proxmox's API, where a number may arrive as a string. What is absent or null is empty. */
record ApiValue(String text, List<ApiValue> items, Map<String, ApiValue> fields) {
    static final ApiValue EMPTY = new ApiValue("", List.of(), Map.of());

    private static final int MAX_DEPTH = 16;
    private static final int MAX_SHOWN_CHARS = 400;

    static ApiValue parse(byte[] json) throws IOException {
        try (JsonParser in = new JsonFactory().createParser(json)) {
            return in.nextToken() == null ? EMPTY : read(in, 0);
        }
    }

    private static ApiValue read(JsonParser in, int depth) throws IOException {
        if (depth > MAX_DEPTH) throw new IOException("nested too deeply");
        List<ApiValue> items = new ArrayList<>();
        Map<String, ApiValue> fields = new LinkedHashMap<>();
        if (in.hasToken(JsonToken.START_ARRAY)) {
            while (in.nextToken() != JsonToken.END_ARRAY) items.add(read(in, depth + 1));
        } else if (in.hasToken(JsonToken.START_OBJECT)) {
            for (String name; (name = in.nextFieldName()) != null; ) {
                in.nextToken();
                fields.put(name, read(in, depth + 1));
            }
        } else return in.hasToken(JsonToken.VALUE_NULL) ? EMPTY : new ApiValue(in.getText(), List.of(), Map.of());
        return new ApiValue("", items, fields);
    }

    ApiValue get(String name) {
        return fields.getOrDefault(name, EMPTY);
    }

    /** Returns a whole number that is not negative. */
    OptionalInt number() {
        return text.matches("[0-9]{1,9}") ? OptionalInt.of(Integer.parseInt(text)) : OptionalInt.empty();
    }

    /** Returns the text as one short line that cannot act on a terminal. */
    String shown() {
        return shown(text);
    }

    static String shown(String text) {
        String line = text.strip().replaceAll("\\s+", " ").replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
        return line.length() <= MAX_SHOWN_CHARS ? line : line.substring(0, MAX_SHOWN_CHARS) + "...";
    }

    /** Hides the value, which may be a ticket or a key. */
    @Override
    public String toString() {
        return "a value of the API";
    }
}
