package dev.pando.service.declarations;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.RaftException;
import dev.pando.service.support.Unchecked;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.Inexact;
import dev.pando.service.values.DateTimeSeconds;
import dev.pando.service.values.JsonSchemas;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.Property;
import dev.pando.service.values.RoundTrip;
import dev.pando.service.values.Types;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A declared exception class. An error travels as its message and its fields, and the caller receives a new exception.
 * As in Java serialization, the class's own constructors do not run, so it needs no particular one. Immutable.
 */
public final class ErrorType implements Declarations.Declared {
    private final String name;
    private final Class<? extends RuntimeException> type;
    private final Map<String, Part> parts = new LinkedHashMap<>();

    private final DateTimeSeconds times = new DateTimeSeconds(this::schema);

    /** Creates an instance of the class from a message. */
    private final Constructor<?> constructor;

    private record Part(Property property, JsonType json, RoundTrip trip) {
        @Nullable Object copyFrom(Throwable error) {
            Object value = property.read(error);
            try {
                return json.copy(value);
            } catch (IllegalArgumentException e) {
                if (!JsonType.isLostOrder(e)) {
                    throw e;
                }
                return new Uncopied(value, e);
            }
        }
    }

    /** A field that can be encoded, but not decoded. It fails only the call that receives the error. */
    record Uncopied(@Nullable Object value, IllegalArgumentException reason) {}

    ErrorType(String name, Class<? extends RuntimeException> type, ObjectMapper mapper) {
        if (Types.isOfJdk(type) || RaftException.class.isAssignableFrom(type)) {
            throw new IllegalArgumentException(
                    "A bug could throw that exception too, and would then count as an expected outcome. Declare a class of your own.");
        }
        this.name = name;
        this.type = type;
        this.constructor = constructorFromMessage(type);
        for (Property property : Property.allOf(mapper.constructType(type))) {
            JsonType json = JsonType.ofResult(property.type(), mapper);
            parts.put(property.name(), new Part(property, json, new RoundTrip(json, mapper)));
        }
    }

    /** Uses the JDK's factory for serialization libraries, by reflection because javac always warns about it. */
    private static Constructor<?> constructorFromMessage(Class<?> type) {
        try {
            Class<?> factories = Class.forName("sun.reflect.ReflectionFactory");
            Object factory = factories.getMethod("getReflectionFactory").invoke(null);
            Method derive = factories.getMethod("newConstructorForSerialization", Class.class, Constructor.class);
            return (Constructor<?>) derive.invoke(factory, type, RuntimeException.class.getConstructor(String.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Declared errors need the JDK's module jdk.unsupported.", e);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Class<?> type() {
        return type;
    }

    /** Returns the type of a field, or null if this release has no such field. */
    @Nullable JsonType typeOf(String field) {
        Part part = parts.get(field);
        return part == null ? null : part.json();
    }

    /** Returns the schema of an object with the fields. */
    public ObjectNode schema(JsonSchemas schemas) {
        ObjectNode schema = ExactJson.object().put("type", "object");
        ObjectNode properties = schema.putObject("properties");
        parts.forEach((field, part) -> properties.set(field, schemas.ofField(part.json())));
        return schema;
    }

    public DateTimeSeconds times() {
        return times;
    }

    /** @throws IllegalArgumentException if the caller would decode a field as another value */
    void requireExact(Throwable error) {
        parts.values().forEach(part -> part.trip().check(part.property().read(error)));
    }

    /** Copies the fields, because they may refer to the state. */
    ServiceOutcome.Failure toOutcome(Throwable error) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        parts.forEach((field, part) -> fields.put(field, part.copyFrom(error)));
        return new ServiceOutcome.Failure(name, fields, Inexact.escape(error.getMessage()));
    }

    /** Like {@link #toOutcome}, with a warning in place of the message if a field would arrive as another value. */
    ServiceOutcome.Failure toReplayedOutcome(Throwable error) {
        ServiceOutcome.Failure failure = toOutcome(error);
        String warning = Inexact.warningOf(() -> requireExact(error));
        return warning == null ? failure : new ServiceOutcome.Failure(name, failure.fields(), warning);
    }

    public RuntimeException toException(ServiceOutcome.Failure failure) {
        RuntimeException error = type.cast(Unchecked.call(() -> constructor.newInstance(failure.message())));
        parts.forEach((field, part) -> {
            Object value = failure.fields().get(field);
            if (value instanceof Uncopied uncopied) {
                throw ServiceOutcome.undecodable(uncopied.reason());
            }
            Object received =
                    value == null ? part.property().absentValue() : part.json().copyForCaller(value);
            part.property().write(error, received);
        });
        return error;
    }

    @Override
    public String toString() {
        return "error '" + name + "' (" + type.getSimpleName() + ")";
    }
}
