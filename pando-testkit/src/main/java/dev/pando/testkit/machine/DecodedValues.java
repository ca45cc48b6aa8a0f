package dev.pando.testkit.machine;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares decoded results whose classes belong to different releases, by matching the names of their fields. */
final class DecodedValues {
    /** Ends the comparison of values that contain themselves. */
    private static final int MAX_DEPTH = 12;

    private DecodedValues() {}

    /**
     * Returns whether two values disagree in a part that both have. Values of different forms, such as a number and a
     * record, have no such part.
     */
    static boolean conflict(Object one, Object other) {
        return conflict(one, other, 0);
    }

    private static boolean conflict(@Nullable Object one, @Nullable Object other, int depth) {
        if (one == null || other == null) {
            return one != null || other != null;
        } else if (depth > MAX_DEPTH || ValueText.areSame(one, other)) {
            return false;
        } else if (one instanceof Number && other instanceof Number) {
            return !areEqualNumbers(one.toString(), other.toString());
        } else if (one instanceof Optional<?> first && other instanceof Optional<?> second) {
            return conflict(first.orElse(null), second.orElse(null), depth + 1);
        } else if (one instanceof Map.Entry<?, ?> first && other instanceof Map.Entry<?, ?> second) {
            return conflict(first.getKey(), second.getKey(), depth + 1)
                    || conflict(first.getValue(), second.getValue(), depth + 1);
        }
        List<?> first = elementsOf(one);
        List<?> second = elementsOf(other);
        if (first != null && second != null) {
            return first.size() != second.size()
                    || IntStream.range(0, first.size()).anyMatch(i -> conflict(first.get(i), second.get(i), depth + 1));
        } else if (isPlain(one) || isPlain(other)) {
            return one.getClass() == other.getClass() || (one instanceof Enum && other instanceof Enum);
        }
        Map<String, @Nullable Object> fields = fieldsOf(one);
        Map<String, @Nullable Object> otherFields = fieldsOf(other);
        return isOtherVariant(one.getClass(), other.getClass())
                || fields.keySet().stream()
                        .filter(otherFields::containsKey)
                        .anyMatch(name -> conflict(fields.get(name), otherFields.get(name), depth + 1));
    }

    private static boolean areEqualNumbers(String one, String other) {
        try {
            return new BigDecimal(one).compareTo(new BigDecimal(other)) == 0;
        } catch (NumberFormatException notFinite) {
            return one.equals(other);
        }
    }

    /** Returns the elements in an order that depends only on their contents, or null if the value has none. */
    private static @Nullable List<?> elementsOf(Object value) {
        if (value instanceof Map<?, ?> map) {
            return elementsOf(map.entrySet());
        } else if (value instanceof Set<?> set) {
            return set.stream()
                    .sorted(Comparator.comparing(element -> String.valueOf(ValueText.of(element))))
                    .toList();
        } else if (value instanceof Collection<?> collection) {
            return new ArrayList<>(collection);
        }
        return value instanceof Object[] array ? Arrays.asList(array) : null;
    }

    /** Returns whether a value is compared as a whole, like a string, a date or an array of bytes. */
    private static boolean isPlain(Object value) {
        return value instanceof Enum || value.getClass().isArray() || ValueText.isOfJdk(value.getClass());
    }

    private static Map<String, @Nullable Object> fieldsOf(Object value) {
        Map<String, @Nullable Object> fields = new HashMap<>();
        for (Field field : ValueText.fields(value.getClass())) {
            if (!Modifier.isStatic(field.getModifiers())) {
                fields.put(field.getName(), ValueText.read(field, value));
            }
        }
        return fields;
    }

    /** Returns whether a class belongs to a sealed type, and another has the name of one of its siblings. */
    private static boolean isOtherVariant(Class<?> one, Class<?> other) {
        return Stream.concat(Stream.of(one.getInterfaces()), Stream.ofNullable(one.getSuperclass()))
                .filter(Class::isSealed)
                .flatMap(parent -> Stream.of(parent.getPermittedSubclasses()))
                .anyMatch(sibling -> sibling != one && sibling.getSimpleName().equals(other.getSimpleName()));
    }
}
