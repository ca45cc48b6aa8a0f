package dev.pando.service.snapshot;

import dev.pando.service.values.Fingerprint;
import dev.pando.service.values.Types;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects in static final fields that a state may refer to, such as a Kotlin {@code object} or {@code Money.ZERO}.
 * Handlers compare them by identity, so a restore returns the same instances. Immutable.
 *
 * <p>Only the state's classes, and those in the same top-level classes, are searched.
 */
final class Constants {
    static final Constants NONE = new Constants(Set.of());

    /** The ids of constants are below this one. */
    private static final int ID_LIMIT = -(1 << 30);

    private final Set<Class<?>> stateClasses;
    private final IdentityHashMap<Object, Constant> byValue = new IdentityHashMap<>();
    private final Map<Integer, Constant> byId = new HashMap<>();
    private final Map<List<Object>, List<Constant>> byContent = new HashMap<>();
    private final Map<Class<?>, Constant> singletons = new HashMap<>();

    /**
     * @param id derived from the name, so that other releases agree on it
     * @param content what the value held before the first command
     */
    record Constant(int id, String name, Object value, List<Object> content) {}

    /** @param stateClasses the application's classes and sealed types that the state can hold */
    Constants(Set<Class<?>> stateClasses) {
        this.stateClasses = stateClasses;
        Stream<Class<?>> neighbours =
                stateClasses.stream().map(Constants::topLevelOf).distinct().flatMap(Constants::withNested);
        Stream.concat(stateClasses.stream(), neighbours)
                .distinct()
                .flatMap(Constants::staticFieldsOf)
                .filter(field -> Modifier.isFinal(field.getModifiers()) && mayHoldState(field.getType()))
                .sorted(Comparator.comparing(Field::toString))
                .forEach(this::addField);
        byId.values().stream().toList().forEach(constant -> addParts(constant.name(), constant.value(), 0));
    }

    private static Class<?> topLevelOf(Class<?> type) {
        return type.getEnclosingClass() == null ? type : topLevelOf(type.getEnclosingClass());
    }

    private static Stream<Class<?>> withNested(Class<?> type) {
        try {
            return Stream.concat(
                    Stream.of(type), Stream.of(type.getDeclaredClasses()).flatMap(Constants::withNested));
        } catch (LinkageError e) { // a class beside the state's may need a library that is absent
            return Stream.of(type);
        }
    }

    private boolean mayHoldState(Class<?> type) {
        return stateClasses.contains(type) || type == List.class || type == Set.class || type == Map.class;
    }

    private static Stream<Field> staticFieldsOf(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredFields())
                    .filter(field -> Modifier.isStatic(field.getModifiers()))
                    .filter(field -> !Modifier.isTransient(field.getModifiers()) && !field.isSynthetic());
        } catch (LinkageError e) { // a class beside the state's may need a library that is absent
            return Stream.empty();
        }
    }

    private static @Nullable Object valueOf(Field field) {
        try {
            field.trySetAccessible();
            return field.get(null);
        } catch (IllegalAccessException | LinkageError e) {
            return null;
        }
    }

    private void addField(Field field) {
        Class<?> owner = field.getDeclaringClass();
        boolean isUnrelated = !stateClasses.contains(owner) && !stateClasses.contains(field.getType());
        if (isUnrelated && stateClasses.stream().noneMatch(type -> topLevelOf(type) == owner)) {
            return; // reading the field would initialize a class that the state may never use
        }
        Object value = valueOf(field);
        if (value == null || byValue.containsKey(value)) {
            return;
        }
        boolean isFullContainer =
                Containers.isImmutable(value) && !Containers.keysOf(value).isEmpty();
        if (!isFullContainer && !stateClasses.contains(value.getClass())) {
            return;
        }
        add(owner.getSimpleName() + "." + field.getName(), value);
    }

    /** The state may also refer to an object inside a constant, and that must remain the same object. */
    private void addParts(String name, Object value, int depth) {
        int position = 0;
        for (Object part : depth < TrialRestore.MAX_DEPTH ? partsOf(value) : List.of()) {
            position++;
            if (part == null || Values.isScalar(part) || byValue.containsKey(part)) {
                continue;
            }
            String partName = name + "[" + position + "]";
            if (stateClasses.contains(part.getClass())) {
                add(partName, part);
            }
            addParts(partName, part, depth + 1);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void add(String name, Object value) {
        int id = Integer.MIN_VALUE + (int) (Fingerprint.ofText(name) >>> 35);
        while (byId.containsKey(id)) {
            id++;
        }
        boolean isSingleton = Types.singletonOf(value.getClass()) == value;
        Constant constant = new Constant(id, name, value, contentOf(value));
        byValue.put(value, constant);
        byId.put(id, constant);
        byContent
                .computeIfAbsent(constant.content(), unused -> new ArrayList<>())
                .add(constant);
        if (isSingleton) {
            singletons.put(value.getClass(), constant);
        }
    }

    static boolean isId(int id) {
        return id < ID_LIMIT;
    }

    /** Returns the constant that is this very object, or null. */
    @Nullable Constant find(Object value) {
        return byValue.isEmpty() ? null : byValue.get(value);
    }

    /** Returns the singleton of a value's class, or null if the class has none. */
    @Nullable Constant singletonLike(Object value) {
        return singletons.get(value.getClass());
    }

    boolean hasChanged(Constant constant) {
        return !constant.content().equals(contentOf(constant.value()));
    }

    /**
     * Returns the constant that a snapshot means by an id. If this release has changed or removed that constant, the
     * state keeps the stored value.
     */
    Object resolve(int id, Object stored) {
        // The snapshots of release 0.5 do not mark constants, and have no negative ids.
        Constant named = id >= 0 ? singletonLike(stored) : byId.get(id);
        if (named == null && !isId(id)) {
            return stored;
        }
        List<Object> content = contentOf(stored);
        if (named != null && named.content().equals(content)) {
            return named.value();
        }
        Constant singleton = singletonLike(stored);
        if (singleton != null && isId(id)) {
            return singleton.value(); // its fields are part of the code, like those of an enum
        }
        List<Constant> renamed = byContent.getOrDefault(content, List.of());
        return renamed.size() == 1 ? renamed.get(0).value() : stored;
    }

    /** Returns a description of a value's data, which is equal for values with the same data. */
    private List<Object> contentOf(Object value) {
        return contentOf(value, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private List<Object> contentOf(@Nullable Object value, Set<Object> enclosing) {
        if (value == null || enclosing.contains(value) || enclosing.size() > TrialRestore.MAX_DEPTH) {
            return List.of();
        }
        if (Values.isScalar(value)) {
            return List.of(value);
        }
        enclosing.add(value);
        boolean isUnordered = value instanceof Set || value instanceof Map;
        Collection<Object> parts = isUnordered ? new HashSet<>() : new ArrayList<>();
        for (Object part : partsOf(value)) {
            parts.add(contentOf(part, enclosing));
        }
        enclosing.remove(value);
        return stateClasses.contains(value.getClass()) ? List.of(value.getClass(), parts) : List.of(parts);
    }

    /** Ignores the inside of a class that no state can hold, such as a logger. */
    private Collection<?> partsOf(Object value) {
        Class<?> type = value.getClass();
        if (stateClasses.contains(type)) {
            List<@Nullable Object> parts = new ArrayList<>();
            Values.savedFieldsOf(type).forEach(field -> parts.add(field.read(value)));
            if (Types.singletonOf(type) != null) { // Kotlin keeps the properties of an object in static fields
                staticFieldsOf(type)
                        .filter(field -> field.getType() != type)
                        .forEach(field -> parts.add(valueOf(field)));
            }
            return parts;
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet();
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        } else if (value instanceof Collection<?> elements) {
            return elements;
        } else if (value instanceof Optional<?> optional) {
            return optional.stream().toList();
        } else if (type.isArray()) {
            return Values.elementsOf(value);
        }
        return Values.isHolder(type) ? List.of(Values.contentOfHolder(value)) : List.of();
    }
}
