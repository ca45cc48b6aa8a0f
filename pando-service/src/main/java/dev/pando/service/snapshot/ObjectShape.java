package dev.pando.service.snapshot;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonToken;
import dev.pando.service.values.Property;
import dev.pando.service.values.Types;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record or class of the application, written as a JSON object. A record is restored through its canonical
 * constructor. Any other object has its fields set. If its owner's constructor has created one, that instance is used,
 * because a comparator or a transient field may refer to it.
 */
final class ObjectShape implements Shape {
    private final Class<?> type;
    private final Map<String, Part> parts = new LinkedHashMap<>();

    /** The names of the fields that the class declares as removed. */
    private final Set<String> removed;

    /** Creates an instance from a record's components, or else from no arguments. */
    private final Function<Object[], Object> creator;

    /** An instance with the initial values, which is only read; null for a record. */
    private final @Nullable Object empty;

    private record Part(Property field, Shape shape) {
        /** A nested record does not count, because it keeps its own identity if it needs one. */
        boolean isMutableIn(Object owner) {
            Object value = shape.hasIdentity() ? field.read(owner) : null;
            return value != null && !(value instanceof Record) && !shape.isConstant(value);
        }
    }

    /** @param factory creates an empty instance; null to use the constructor */
    ObjectShape(Class<?> type, @Nullable Supplier<?> factory) {
        requireNoHiddenState(type);
        JsonIgnoreProperties ignored = type.getAnnotation(JsonIgnoreProperties.class);
        this.type = type;
        this.removed = ignored == null ? Set.of() : Set.of(ignored.value());
        this.creator = factory == null || type.isRecord() ? creatorOf(type) : unused -> factory.get();
        this.empty = type.isRecord() ? null : creator.apply(new Object[0]);
    }

    private static void requireNoHiddenState(Class<?> type) {
        Class<?> base = type;
        while (!Types.isOfJdk(base)) {
            base = base.getSuperclass();
        }
        if (base != Object.class && base != Record.class) {
            throw new IllegalArgumentException(
                    type.getName() + " extends " + base.getName() + ". Use a field instead.");
        }
    }

    private static Function<Object[], Object> creatorOf(Class<?> type) {
        Constructor<?> constructor = constructorOf(type);
        Property.open(constructor, type);
        return arguments -> {
            try {
                return constructor.newInstance(arguments);
            } catch (ReflectiveOperationException e) {
                Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
                throw new IllegalArgumentException(
                        "The constructor of " + type.getName() + " threw " + cause + ".", cause);
            }
        };
    }

    private static Constructor<?> constructorOf(Class<?> type) {
        RecordComponent[] components = type.isRecord() ? type.getRecordComponents() : new RecordComponent[0];
        try {
            return type.getDeclaredConstructor(
                    Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(
                    type.getName()
                            + " has no constructor without parameters. Add one, which may be private, or make the"
                            + " class a record. A nested class must be static.",
                    e);
        }
    }

    void add(Property field, Shape shape) {
        parts.put(field.name(), new Part(field, shape));
    }

    @Override
    public boolean hasIdentity() {
        return true;
    }

    /** A record's constructor may copy a mutable component, so two copies of such a record would not share it. */
    @Override
    public boolean isConstant(Object value) {
        return type.isRecord() && parts.values().stream().noneMatch(part -> part.isMutableIn(value));
    }

    @Override
    public void write(Object value, @Nullable Object initial, GraphWriter out) throws IOException {
        if (value.getClass() != type) {
            throw out.cannotHold("holds a " + value.getClass().getName() + " instead of its declared " + type.getName()
                    + ". Declare a sealed interface for both.");
        }
        Object model = isReusable(initial) ? initial : empty;
        Set<Object> claimed = Collections.newSetFromMap(new IdentityHashMap<>(0));
        out.json.writeStartObject();
        for (Part part : parts.values()) {
            Object own =
                    model != null && part.shape().hasIdentity() ? part.field().read(model) : null;
            boolean isFirst = !claimed.contains(own); // a restore can fill an initial value only once
            if (own != null) {
                claimed.add(own);
            }
            out.writeField(part.field(), part.shape(), value, isFirst ? own : null);
        }
        out.json.writeEndObject();
    }

    @Override
    public Object read(@Nullable Object initial, GraphReader in) throws IOException {
        if (type.isRecord()) {
            Map<String, @Nullable Object> values = readFields(null, in);
            return creator.apply(parts.values().stream()
                    .map(part -> componentOf(part.field(), values))
                    .toArray());
        }
        Object reused = isReusable(initial) ? in.claim(Objects.requireNonNull(initial)) : null;
        if (reused != null) {
            setFields(reused, in);
            return reused;
        }
        int firstDeferred = in.deferredCount();
        Object instance = creator.apply(new Object[0]);
        setFields(instance, in);
        in.fillDeferredFrom(firstDeferred);
        return instance;
    }

    private boolean isReusable(@Nullable Object initial) {
        return initial != null && initial.getClass() == type && !type.isRecord();
    }

    private void setFields(Object instance, GraphReader in) throws IOException {
        Map<String, @Nullable Object> values = readFields(instance, in);
        values.forEach(
                (name, value) -> Objects.requireNonNull(parts.get(name)).field().write(instance, value));
    }

    private static @Nullable Object componentOf(Property field, Map<String, @Nullable Object> values) {
        return values.containsKey(field.name()) ? values.get(field.name()) : field.absentValue();
    }

    /** Another release may have more fields or fewer. Both at once suggest a renamed field, whose data must stay. */
    private Map<String, @Nullable Object> readFields(@Nullable Object instance, GraphReader in) throws IOException {
        in.require(JsonToken.START_OBJECT);
        Map<String, @Nullable Object> values = new HashMap<>();
        String unknown = null;
        for (String name = in.json.nextFieldName(); name != null; name = in.json.nextFieldName()) {
            in.json.nextToken();
            Part part = parts.get(name);
            if (part == null) {
                in.json.skipChildren();
                unknown = removed.contains(name) ? unknown : name;
            } else {
                values.put(name, in.read(part.shape(), ownValueOf(part, instance, in)));
            }
        }
        if (unknown != null && values.size() < parts.size()) {
            throw in.mismatch(type.getSimpleName() + " lacks the field '" + unknown
                    + "', and has a new one. If the field"
                    + " was renamed, it needs @JsonProperty(\"" + unknown + "\"). If it was removed, the class needs"
                    + " @JsonIgnoreProperties(\"" + unknown + "\")");
        }
        return values;
    }

    /** Returns a new instance's initial value, unless all instances share it, so that it must not be filled. */
    private @Nullable Object ownValueOf(Part part, @Nullable Object instance, GraphReader in) {
        if (instance == null || empty == null) {
            return null;
        }
        Object value = part.field().read(instance);
        Object twin = part.field().read(in.twins.getOrDefault(instance, empty));
        if (value == null || twin == null || value == twin) {
            return null;
        }
        if (part.shape() instanceof ObjectShape) {
            in.twins.put(value, twin);
        }
        return value;
    }
}
