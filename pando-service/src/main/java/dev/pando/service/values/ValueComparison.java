package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.lang.annotation.Annotation;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with its copy from JSON, field by field. It trusts a class or a field that has the application's own
 * serializer or format, and skips the fields that are declared as not stored. Thread-safe.
 */
final class ValueComparison {
    private static final List<Class<? extends Annotation>> OWN_FORMS =
            List.of(JsonSerialize.class, JsonDeserialize.class, JsonFormat.class, JsonRawValue.class);

    private static final String OTHER_VALUE =
            "would be read back as another value. Give it a type that JSON can hold, or a"
                    + " serializer of your own. A constructor must leave its arguments as they are";

    private final ObjectMapper mapper;

    /** The fields to compare; empty for a class that is not written field by field. */
    private final Map<Class<?>, Optional<List<Property>>> fieldsByClass = new ConcurrentHashMap<>();

    private final Map<Class<?>, Boolean> isTrustedByClass = new ConcurrentHashMap<>();

    /** @param field null if the difference is in the value itself */
    record Difference(@Nullable Property field, String problem) {
        String describe() {
            return (field == null ? "The value " : "The field " + field + " ") + problem + ".";
        }
    }

    /** @param mapper writes every field that can be stored */
    ValueComparison(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns the first difference, or null if there is none. */
    @Nullable Difference find(Object value, @Nullable Object copy) {
        return new Walk().compare(value, copy, null);
    }

    private JsonSerializer<?> serializerOf(Class<?> type) {
        try {
            return mapper.getSerializerProviderInstance().findValueSerializer(type);
        } catch (JsonMappingException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private boolean isTrusted(Class<?> type) {
        return isTrustedByClass.computeIfAbsent(type, any -> {
            BeanDescription bean = mapper.getSerializationConfig().introspect(mapper.constructType(type));
            return Types.isOfApplication(serializerOf(type))
                    || (!type.isEnum() && bean.findJsonValueAccessor() != null)
                    || bean.findSerializationConverter() != null;
        });
    }

    private Optional<List<Property>> findFields(Class<?> type) {
        if (Types.isOfJdk(type) || !(serializerOf(type) instanceof BeanSerializerBase writer)) {
            return Optional.empty();
        }
        Set<String> written = new HashSet<>();
        writer.properties().forEachRemaining(property -> {
            if (!hasOwnForm(property)) {
                written.add(property.getName());
            }
        });
        Set<String> fields =
                mapper.getSerializationConfig().introspect(mapper.constructType(type)).findProperties().stream()
                        .filter(property -> written.contains(property.getName()))
                        .map(property ->
                                property.hasField() ? property.getField().getName() : property.getInternalName())
                        .collect(Collectors.toSet());
        return Optional.of(Property.readableOf(type).stream()
                .filter(field -> fields.contains(field.field().getName()))
                .toList());
    }

    private static boolean hasOwnForm(PropertyWriter property) {
        JsonProperty stated = property.getAnnotation(JsonProperty.class);
        return (stated != null && stated.access() == JsonProperty.Access.READ_ONLY)
                || OWN_FORMS.stream().anyMatch(annotation -> property.getAnnotation(annotation) != null);
    }

    private final class Walk {
        /** The objects that are being compared. With Jackson's object ids, a value may have cycles. */
        private final Set<Object> open = Collections.newSetFromMap(new IdentityHashMap<>(4));

        @SuppressWarnings("ReferenceEquality")
        @Nullable Difference compare(@Nullable Object value, @Nullable Object copy, @Nullable Property field) {
            if (value == copy || (value == null && isAbsent(copy))) {
                return null;
            }
            if (value == null || copy == null) {
                return value != null && isTrusted(value.getClass()) ? null : new Difference(field, OTHER_VALUE);
            }
            if ((Types.isScalar(value.getClass()) && value.equals(copy)) || isTrusted(value.getClass())) {
                return null;
            }
            boolean isNew = open.add(value);
            if (!isNew) {
                return null;
            }
            Difference found = compareContent(value, copy, field);
            open.remove(value);
            return found;
        }

        private boolean isAbsent(@Nullable Object value) {
            return Stream.of(
                            Optional.empty(),
                            OptionalInt.empty(),
                            OptionalLong.empty(),
                            OptionalDouble.empty(),
                            JsonNodeFactory.instance.nullNode())
                    .anyMatch(empty -> empty.equals(value));
        }

        private @Nullable Difference compareContent(Object value, Object copy, @Nullable Property field) {
            Optional<List<Property>> fields =
                    fieldsByClass.computeIfAbsent(value.getClass(), ValueComparison.this::findFields);
            if (fields.isPresent()) {
                return compareFields(value, copy, fields.get(), field);
            } else if (value instanceof Optional<?> one && copy instanceof Optional<?> other) {
                return one.isPresent() == other.isPresent()
                        ? compare(one.orElse(null), other.orElse(null), field)
                        : new Difference(field, OTHER_VALUE);
            } else if (value instanceof AtomicReference<?> one && copy instanceof AtomicReference<?> other) {
                return compare(one.get(), other.get(), field);
            } else if (value instanceof Map.Entry<?, ?> one && copy instanceof Map.Entry<?, ?> other) {
                Difference inKey = compare(one.getKey(), other.getKey(), field);
                return inKey != null ? inKey : compare(one.getValue(), other.getValue(), field);
            } else if (value instanceof Object[] one && copy instanceof Object[] other) {
                return compareInOrder(Arrays.asList(one), Arrays.asList(other), field);
            } else if (value instanceof Collection<?> || value instanceof Map<?, ?>) {
                return compareContainers(value, copy, field);
            }
            return isSameLeaf(value, copy) ? null : otherValue(value, copy, field);
        }

        private @Nullable Difference compareFields(
                Object value, Object copy, List<Property> fields, @Nullable Property outer) {
            Class<?> type = value.getClass();
            if ((type.isAnonymousClass() ? type.getSuperclass() : type) != copy.getClass()) {
                return otherValue(value, copy, outer);
            }
            for (Property field : fields) {
                boolean isInCopy = field.field().getDeclaringClass().isInstance(copy);
                Difference found =
                        isInCopy ? compare(field.read(value), field.read(copy), field) : otherValue(value, copy, outer);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }

        private @Nullable Difference compareContainers(Object value, Object copy, @Nullable Property field) {
            if (!keepsItsOrder(value, copy)) {
                return new Difference(
                        field,
                        "would lose its order, because JSON holds no comparator. Declare a List, and sort it in your handler");
            }
            if (value instanceof Map<?, ?> one && copy instanceof Map<?, ?> other) {
                if (compareInAnyOrder(one.keySet(), other.keySet(), field) != null) {
                    return new Difference(
                            field,
                            "is a map whose keys would change, because JSON holds them as text. Use strings, numbers or enums as keys, or a List of records");
                }
                return compareInAnyOrder(one.entrySet(), other.entrySet(), field);
            }
            if (value instanceof Collection<?> one && copy instanceof Collection<?> other) {
                boolean isUnordered = other instanceof Set<?> || isHeap(other);
                return isUnordered ? compareInAnyOrder(one, other, field) : compareInOrder(one, other, field);
            }
            return otherValue(value, copy, field);
        }

        private @Nullable Difference compareInOrder(
                Collection<?> elements, Collection<?> copies, @Nullable Property field) {
            if (elements.size() != copies.size()) {
                return new Difference(field, OTHER_VALUE);
            }
            Iterator<?> others = copies.iterator();
            for (Object element : elements) {
                Difference found = compare(element, others.next(), field);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }

        /** Tries the same order first, then equal hash codes, and only then every pair. */
        private @Nullable Difference compareInAnyOrder(
                Collection<?> elements, Collection<?> copies, @Nullable Property field) {
            Difference inOrder = compareInOrder(elements, copies, field);
            if (inOrder == null || elements.size() != copies.size()) {
                return inOrder;
            }
            Map<@Nullable Object, @Nullable Object> byKey = new HashMap<>();
            copies.forEach(copy -> byKey.put(keyOf(copy), copy));
            for (Object element : elements) {
                boolean isFound = compare(element, byKey.get(keyOf(element)), field) == null
                        || copies.stream().anyMatch(copy -> compare(element, copy, field) == null);
                if (!isFound) {
                    return inOrder;
                }
            }
            return null;
        }
    }

    private static @Nullable Object keyOf(@Nullable Object element) {
        return element instanceof Map.Entry<?, ?> entry ? entry.getKey() : element;
    }

    private static Difference otherValue(Object value, Object copy, @Nullable Property field) {
        if (value.getClass() == copy.getClass()) {
            return new Difference(field, OTHER_VALUE);
        }
        return new Difference(
                field,
                "holds a " + value.getClass().getSimpleName() + ", which would be read back as a "
                        + copy.getClass().getSimpleName() + ". Declare that class, or a sealed type that includes it");
    }

    private static boolean isHeap(Object container) {
        return container instanceof PriorityQueue<?> || container instanceof PriorityBlockingQueue<?>;
    }

    /** A sorted set or map that is declared as a plain one keeps the order of its elements, and needs no comparator. */
    private static boolean keepsItsOrder(Object value, Object copy) {
        Class<?> order = orderOf(copy);
        return order == null
                ? !(isHeap(value) && copy instanceof Queue<?>)
                : orderOf(value) == null || order == orderOf(value);
    }

    /** Returns the class of a container's comparator; null if it is not sorted. */
    private static @Nullable Class<?> orderOf(Object container) {
        Comparator<?> comparator;
        if (container instanceof SortedSet<?> set) {
            comparator = set.comparator();
        } else if (container instanceof SortedMap<?, ?> map) {
            comparator = map.comparator();
        } else if (container instanceof PriorityQueue<?> queue) {
            comparator = queue.comparator();
        } else if (container instanceof PriorityBlockingQueue<?> queue) {
            comparator = queue.comparator();
        } else {
            return null;
        }
        return (comparator == null ? Comparator.<String>naturalOrder() : comparator).getClass();
    }

    @SuppressWarnings("JavaUtilDate") // an application's values may hold dates
    private static boolean isSameLeaf(Object value, Object copy) {
        if (value instanceof Calendar one && copy instanceof Calendar other) {
            long timeMs = one.getTimeInMillis();
            return timeMs == other.getTimeInMillis()
                    && one.getTimeZone().getOffset(timeMs)
                            == other.getTimeZone().getOffset(timeMs);
        }
        if (value instanceof Date one && copy instanceof Date other) {
            return RowForms.hasNanos(one) ? one.equals(other) : one.getTime() == other.getTime();
        }
        if (value instanceof Pattern one && copy instanceof Pattern other && one.flags() != other.flags()) {
            return false;
        }
        // Many classes of the JDK, such as AtomicLong, show their content only in their text.
        boolean isSameKind = value.getClass() == copy.getClass()
                || (value instanceof CharSequence && copy instanceof CharSequence)
                || (value instanceof JsonNode && copy instanceof JsonNode);
        return Objects.deepEquals(value, copy)
                || (isSameKind && value.toString().equals(copy.toString()))
                || (isSameKind
                        && !Types.isOfJdk(value.getClass())
                        && !(value instanceof JsonNode)
                        && !(value instanceof Enum<?>));
    }
}
