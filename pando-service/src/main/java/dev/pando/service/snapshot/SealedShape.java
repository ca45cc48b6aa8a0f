package dev.pando.service.snapshot;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A sealed type, written as {@code [NAME, VALUE]}. The name is the case's simple name or its {@link JsonTypeName}. */
final class SealedShape implements Shape {
    private final Map<Class<?>, String> names = new HashMap<>();
    private final Map<String, Shape> cases = new HashMap<>();

    /** Returns the concrete classes of a type. */
    static List<Class<?>> casesOf(Class<?> type) {
        if (type.isEnum() || !Modifier.isAbstract(type.getModifiers())) {
            return List.of(type);
        }
        if (!type.isSealed()) {
            throw new IllegalArgumentException(
                    type.getName() + " is abstract, and its subclasses are unknown. Seal it.");
        }
        return Stream.of(type.getPermittedSubclasses())
                .flatMap(subclass -> casesOf(subclass).stream())
                .distinct()
                .toList();
    }

    void add(Class<?> type, Shape shape) {
        JsonTypeName stated = type.getAnnotation(JsonTypeName.class);
        String name = stated == null ? type.getSimpleName() : stated.value();
        if (cases.containsKey(name)) {
            throw new IllegalArgumentException("Two cases are named '" + name + "'. Give one a @JsonTypeName.");
        }
        names.put(type, name);
        cases.put(name, shape);
    }

    @Override
    public Object copy(Object value, @Nullable Object initial, TrialRestore trial) throws IOException {
        Shape shape = cases.get(nameOf(value));
        if (shape == null) {
            throw trial.cannotHold(
                    "holds a " + value.getClass().getName() + ", which is not a case of its sealed type.");
        }
        return Objects.requireNonNull(trial.copy(shape, value, null));
    }

    private @Nullable String nameOf(Object value) {
        return names.get(value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
    }

    @Override
    public void write(Object value, GraphWriter out) throws IOException {
        String name = nameOf(value);
        out.json.writeStartArray();
        out.json.writeString(name);
        out.write(Objects.requireNonNull(cases.get(name)), value);
        out.json.writeEndArray();
    }

    @Override
    public @Nullable Object read(@Nullable Object initial, GraphReader in) throws IOException {
        String name = in.readTag();
        Shape shape = cases.get(name);
        if (shape == null) {
            throw in.mismatch("its type has no case '" + name + "'; a renamed case needs @JsonTypeName");
        }
        in.json.nextToken();
        Object value = in.read(shape, null);
        in.moveTo(JsonToken.END_ARRAY);
        return value;
    }
}
