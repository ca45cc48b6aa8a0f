package dev.pando.service.snapshot;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonToken;
import dev.pando.service.values.Property;
import dev.pando.service.values.Types;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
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
            return value != null && !(value instanceof Record) && !shape.isImmutable(value);
        }

        @SuppressWarnings("ReferenceEquality")
        boolean isSameIn(Object owner, Object other) {
            Object value = field.read(owner);
            Object otherValue = field.read(other);
            boolean isPlainData = field.type().isPrimitive() || value instanceof String || value instanceof byte[];
            return isPlainData ? Objects.deepEquals(value, otherValue) : value == otherValue;
        }
    }

    private interface FieldSetter {
        void setAll(Object instance) throws IOException;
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
    public boolean isImmutable(Object value) {
        return type.isRecord() && parts.values().stream().noneMatch(part -> part.isMutableIn(value));
    }

    @Override
    public Object copy(Object value, @Nullable Object initial, TrialRestore trial) throws IOException {
        if (value.getClass() != type) {
            throw trial.cannotHold("holds a " + value.getClass().getName() + " instead of its declared "
                    + type.getName() + ". Declare a sealed interface for both.");
        }
        if (type.isRecord()) {
            return copyRecord(value, trial);
        }
        return restoreObject(initial, trial, instance -> {
            for (Part part : parts.values()) {
                Object own = ownValueOf(part, instance, trial);
                part.field().write(instance, trial.copyField(part.field(), part.shape(), value, own));
            }
        });
    }

    /** Returns the record itself if its copy has the same components, so that the copy takes no memory. */
    private Object copyRecord(Object value, TrialRestore trial) throws IOException {
        List<@Nullable Object> components = new ArrayList<>(parts.size());
        for (Part part : parts.values()) {
            components.add(trial.copyField(part.field(), part.shape(), value, null));
        }
        Object copy = restoreRecord(components, trial);
        for (Part part : parts.values()) {
            if (!part.isSameIn(value, copy)) {
                return copy;
            }
        }
        return value;
    }

    @Override
    public void write(Object value, GraphWriter out) throws IOException {
        out.json.writeStartObject();
        for (Part part : parts.values()) {
            out.writeField(part.field(), part.shape(), value);
        }
        out.json.writeEndObject();
    }

    @Override
    public Object read(@Nullable Object initial, GraphReader in) throws IOException {
        if (!type.isRecord()) {
            return restoreObject(initial, in, instance -> setFields(instance, in));
        }
        Map<String, @Nullable Object> values = readFields(null, in);
        List<@Nullable Object> components = new ArrayList<>(parts.size());
        parts.values().forEach(part -> components.add(componentOf(part.field(), values)));
        return restoreRecord(components, in);
    }

    @SuppressWarnings("ReferenceEquality")
    private Object restoreRecord(List<@Nullable Object> components, Restore restore) {
        components.replaceAll(restore::argumentFor);
        Object restored = construct(components);
        Iterator<@Nullable Object> arguments = components.iterator();
        for (Part part : parts.values()) {
            Object argument = arguments.next();
            Object stored =
                    part.shape() instanceof ContainerShape ? part.field().read(restored) : null;
            if (argument != null && stored != null && stored != argument) {
                restore.replaced(argument, stored);
            }
        }
        return restored;
    }

    /** A constructor may sort its argument before it makes an immutable copy, and then needs a mutable one. */
    private Object construct(List<@Nullable Object> components) {
        try {
            return creator.apply(components.toArray());
        } catch (IllegalArgumentException e) {
            return creator.apply(components.stream().map(Containers::mutable).toArray());
        }
    }

    private Object restoreObject(@Nullable Object initial, Restore restore, FieldSetter fields) throws IOException {
        Object reused = isReusable(initial) ? restore.claim(Objects.requireNonNull(initial)) : null;
        if (reused != null) {
            fields.setAll(reused);
            return reused;
        }
        int firstDeferred = restore.deferredCount();
        Object instance = creator.apply(new Object[0]);
        fields.setAll(instance);
        restore.fillDeferredFrom(firstDeferred);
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
                    + "', and has a new one."
                    + " If the field was renamed, it needs @JsonProperty(\"" + unknown + "\")."
                    + " If it was removed, the class needs @JsonIgnoreProperties(\"" + unknown + "\")");
        }
        return values;
    }

    /** Returns a new instance's initial value, unless all instances share it, so that it must not be filled. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object ownValueOf(Part part, @Nullable Object instance, Restore restore) {
        if (instance == null || empty == null || !part.shape().hasIdentity()) {
            return null;
        }
        Object value = part.field().read(instance);
        Object twin = part.field().read(restore.twins.getOrDefault(instance, empty));
        if (value == null || twin == null || value == twin) {
            return null;
        }
        if (part.shape() instanceof ObjectShape) {
            restore.twins.put(value, twin);
        }
        return value;
    }
}
