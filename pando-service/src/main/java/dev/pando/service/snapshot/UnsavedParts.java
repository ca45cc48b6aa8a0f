package dev.pando.service.snapshot;

import dev.pando.service.values.Property;
import dev.pando.service.values.Types;
import java.lang.invoke.SerializedLambda;
import java.text.Collator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Compares the parts of a state that no snapshot holds: comparators, captured variables and Kotlin's delegates. A
 * restore takes them from the application's constructors. That is right only if they have the same classes and data as
 * the originals, and refer to the restored objects. Not thread-safe.
 *
 * <p>The comparison cannot detect two comparators that agree on all current elements but not on later ones, or an
 * unmodifiable view of a {@code subList}.
 */
final class UnsavedParts {
    private final IdentityHashMap<Object, Object> copies;

    /** The values of {@link #copies}; null until they are needed. */
    private @Nullable Set<Object> restoredObjects;

    /** The pairs of classes of sort key functions that have given the same keys. */
    private final Set<List<Class<?>>> agreeing = new HashSet<>();

    /** The pairs that were found in an empty collection, and its field. */
    private final Map<List<Class<?>>, Property> untested = new LinkedHashMap<>();

    private record Pair(@Nullable Object original, @Nullable Object restored) {}

    /** @param copies the restored copy of each object that the snapshot holds */
    UnsavedParts(IdentityHashMap<Object, Object> copies) {
        this.copies = copies;
    }

    /**
     * Returns whether no difference was found.
     *
     * @param sorted the elements that the parts sort; null if they are not comparators
     */
    @SuppressWarnings("ReferenceEquality")
    boolean compare(
            @Nullable Object original, @Nullable Object restored, Property field, @Nullable Collection<?> sorted) {
        if (original == restored) {
            return true;
        }
        Deque<Pair> pending = new ArrayDeque<>(List.of(new Pair(original, restored)));
        Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>(4));
        boolean isAlike = true;
        while (isAlike && !pending.isEmpty()) {
            Pair pair = pending.pop();
            Object one = pair.original();
            Object other = pair.restored();
            if (one == null || other == null || one == other) {
                isAlike = one == other;
            } else if (isSavedAndMutable(one)) {
                isAlike = copies.get(one) == other;
            } else if (sorted != null
                    && one.getClass() != other.getClass()
                    && one.getClass().isHidden()) {
                isAlike = compareSortKeys(one, other, field, sorted);
                isAlike &= addParts(fieldsOf(one), fieldsOf(other), pending);
            } else if (Values.isScalar(one) || !visited.contains(one)) {
                visited.add(one);
                isAlike = compareOwnData(one, other, pending);
            }
        }
        return isAlike;
    }

    private boolean isSavedAndMutable(Object value) {
        return copies.containsKey(value) && !(value instanceof Record) && !Containers.isImmutable(value);
    }

    /** Compares two objects without the objects that they refer to, and adds those to the pending pairs. */
    private boolean compareOwnData(Object one, Object other, Deque<Pair> pending) {
        Class<?> type = one.getClass();
        if (type != other.getClass()) {
            return false;
        }
        if (Values.isScalar(one) || Values.isPrimitiveArray(type) || one instanceof Collator) {
            return Objects.deepEquals(one, other);
        }
        if (!type.isHidden() && !(one instanceof SerializedLambda) && isRestored(other)) {
            return false; // the state has replaced the object in its field, but a restore would fill this one
        }
        if (type.isArray()) {
            return addParts(Values.elementsOf(one), Values.elementsOf(other), pending);
        }
        if (one instanceof Optional<?> optional) {
            return addParts(
                    optional.stream().toList(), ((Optional<?>) other).stream().toList(), pending);
        }
        if (!Types.isOfJdk(type)) {
            return addParts(fieldsOf(one), fieldsOf(other), pending);
        }
        SerialForm form = SerialForm.of(one);
        SerialForm otherForm = SerialForm.of(other);
        if (form == null || otherForm == null) {
            return true; // a lock, a formatter or a view, whose inside cannot be seen
        }
        if (!Arrays.equals(form.bytes, otherForm.bytes)) {
            return false;
        }
        return addParts(form.parts, otherForm.parts, pending);
    }

    private boolean isRestored(Object value) {
        if (restoredObjects == null) {
            restoredObjects = Collections.newSetFromMap(new IdentityHashMap<>());
            copies.values().stream().filter(copy -> !(copy instanceof Record)).forEach(restoredObjects::add);
        }
        return restoredObjects.contains(value);
    }

    /** Includes the elements of a container, because it may keep them in transient fields or in those of the JDK. */
    private static List<@Nullable Object> fieldsOf(Object owner) {
        List<@Nullable Object> values = new ArrayList<>();
        Values.readableFieldsOf(owner.getClass()).forEach(field -> values.add(field.read(owner)));
        if (Containers.isContainer(owner)) {
            values.addAll(Containers.keysOf(owner));
        }
        if (owner instanceof Map<?, ?> map) {
            values.addAll(map.values());
        }
        return values;
    }

    /** Returns false if the numbers of parts differ. */
    private static boolean addParts(List<?> parts, List<?> otherParts, Deque<Pair> pending) {
        if (parts.size() != otherParts.size()) {
            return false;
        }
        for (int i = 0; i < parts.size(); i++) {
            pending.push(new Pair(parts.get(i), otherParts.get(i)));
        }
        return true;
    }

    /**
     * Each {@code Bid::cents} in the source has a class of its own, so only their results show that two are the same.
     */
    private boolean compareSortKeys(Object function, Object other, Property field, Collection<?> elements) {
        List<Class<?>> classes = List.of(function.getClass(), other.getClass());
        if (elements.isEmpty()) {
            untested.putIfAbsent(classes, field);
            return true;
        }
        agreeing.add(classes);
        try {
            return elements.stream()
                    .allMatch(element -> Objects.equals(keyOf(function, element), keyOf(other, element)));
        } catch (RuntimeException e) { // they are not functions of the elements
            return false;
        }
    }

    @SuppressWarnings("unchecked") // the caller expects a ClassCastException
    private static @Nullable Object keyOf(Object function, @Nullable Object element) {
        if (element == null) {
            return null;
        } else if (function instanceof ToIntFunction<?> ofInt) {
            return ((ToIntFunction<Object>) ofInt).applyAsInt(element);
        } else if (function instanceof ToLongFunction<?> ofLong) {
            return ((ToLongFunction<Object>) ofLong).applyAsLong(element);
        } else if (function instanceof ToDoubleFunction<?> ofDouble) {
            return ((ToDoubleFunction<Object>) ofDouble).applyAsDouble(element);
        }
        return ((Function<Object, ?>) function).apply(element);
    }

    /**
     * Returns a field whose sort key function differs from the restored one, with no element to try them on; or null.
     */
    @Nullable Property fieldWithUnprovenOrder() {
        untested.keySet().removeAll(agreeing);
        return untested.values().stream().findFirst().orElse(null);
    }
}
