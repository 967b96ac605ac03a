package org.quorate.examples.json;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * The former name of {@link org.quorate.agent.json.JsonObject}.
 *
 * @deprecated use that class, which is in another artifact
 */
@Deprecated
public final class JsonObject {
    private final org.quorate.agent.json.JsonObject delegate;

    public JsonObject() {
        this(new org.quorate.agent.json.JsonObject());
    }

    /** Creates a view of an object of the present class. */
    public JsonObject(org.quorate.agent.json.JsonObject delegate) {
        this.delegate = delegate;
    }

    /** Returns the object of the present class, of which this is a view. */
    public org.quorate.agent.json.JsonObject delegate() {
        return delegate;
    }

    public static JsonObject withSchema() {
        return new JsonObject(org.quorate.agent.json.JsonObject.withSchema());
    }

    public static JsonObject parse(String text) throws JsonFormatException {
        try {
            return new JsonObject(org.quorate.agent.json.JsonObject.parse(text));
        } catch (org.quorate.agent.json.JsonFormatException malformed) {
            throw new JsonFormatException(malformed);
        }
    }

    private static Object unwrap(Object value) {
        if (value instanceof List<?> list)
            return list.stream().map(JsonObject::unwrap).toList();
        return value instanceof JsonObject object ? object.delegate : value;
    }

    public JsonObject put(String name, String value) {
        delegate.put(name, value);
        return this;
    }

    public JsonObject put(String name, long value) {
        delegate.put(name, value);
        return this;
    }

    public JsonObject put(String name, double value) {
        delegate.put(name, value);
        return this;
    }

    public JsonObject put(String name, boolean value) {
        delegate.put(name, value);
        return this;
    }

    public JsonObject put(String name, Instant value) {
        delegate.put(name, value);
        return this;
    }

    public JsonObject put(String name, JsonObject value) {
        delegate.put(name, value.delegate);
        return this;
    }

    public JsonObject put(String name, List<?> values) {
        delegate.put(name, (List<?>) unwrap(values));
        return this;
    }

    public JsonObject putText(String name, Optional<?> value) {
        delegate.putText(name, value);
        return this;
    }

    public JsonObject putNumber(String name, OptionalLong value) {
        delegate.putNumber(name, value);
        return this;
    }

    public JsonObject putFraction(String name, OptionalDouble value) {
        delegate.putFraction(name, value);
        return this;
    }

    public JsonObject putNull(String name) {
        delegate.putNull(name);
        return this;
    }

    public JsonObject putPayload(byte[] payload) {
        delegate.putPayload(payload);
        return this;
    }

    public JsonObject putAll(JsonObject other) {
        delegate.putAll(other.delegate);
        return this;
    }

    public Optional<String> text(String name) {
        return delegate.text(name);
    }

    public OptionalLong number(String name) {
        return delegate.number(name);
    }

    public OptionalDouble fraction(String name) {
        return delegate.fraction(name);
    }

    public boolean isTrue(String name) {
        return delegate.isTrue(name);
    }

    public boolean has(String name) {
        return delegate.has(name);
    }

    public Optional<byte[]> payload() {
        return delegate.payload();
    }

    public Optional<JsonObject> object(String name) {
        return delegate.object(name).map(JsonObject::new);
    }

    public List<JsonObject> objects(String name) {
        return delegate.objects(name).stream().map(JsonObject::new).toList();
    }

    public JsonObject without(String... names) {
        return new JsonObject(delegate.without(names));
    }

    @Override
    public String toString() {
        return delegate.toString();
    }
}
