package dev.pando.service.values;

import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a request that contains a null. A missing HTTP parameter easily becomes one, and a handler that does not
 * expect it would halt the service on every member.
 */
public final class Nulls {
    /** The components of each record class that are not primitive. */
    private static final ClassValue<List<Component>> COMPONENTS = new ClassValue<>() {
        @Override
        protected List<Component> computeValue(Class<?> type) {
            return Property.allOf(TypeFactory.defaultInstance().constructType(type)).stream()
                    .filter(property -> !property.type().isPrimitive())
                    .map(property -> new Component(property, isMarked(property.field())))
                    .toList();
        }
    };

    private record Component(Property property, boolean mayBeNull) {}

    private record Found(Property property, String path) {}

    private Nulls() {}

    /** Accepts any annotation named {@code Nullable}, on the field or anywhere in its type. */
    static boolean isMarked(Field field) {
        String annotations = field.getAnnotatedType() + Arrays.toString(field.getAnnotations());
        return annotations.contains("Nullable(");
    }

    /** Returns whether a type itself is marked as nullable, regardless of its arguments. */
    static boolean isMarked(AnnotatedType type) {
        return Arrays.toString(type.getAnnotations()).contains("Nullable(");
    }

    /** Returns whether a record's component is marked as nullable. */
    static boolean mayBeNull(Class<?> owner, String field) {
        return owner.isRecord()
                && COMPONENTS.get(owner).stream()
                        .anyMatch(component -> component.mayBeNull()
                                && component.property().field().getName().equals(field));
    }

    /** @throws IllegalArgumentException if a record has a null in a component that is not marked as nullable */
    public static void check(Object value) {
        Found found = find(value);
        if (found != null) {
            throw new IllegalArgumentException(found.property() + " is null or contains null. If that is allowed,"
                    + " make it an Optional, or mark it with JSpecify's @Nullable.");
        }
    }

    /** Returns the path of the first component that {@link #check} rejects, such as {@code line.item}, or else null. */
    static @Nullable String pathOfFirst(Object value) {
        Found found = find(value);
        return found == null ? null : found.path();
    }

    private static @Nullable Found find(Object value) {
        if (!(value instanceof Record)) {
            return null;
        }
        for (Component component : COMPONENTS.get(value.getClass())) {
            Found found = findIn(component.property().read(value), component);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static @Nullable Found findIn(@Nullable Object part, Component component) {
        if (part instanceof String || part instanceof Number) {
            return null; // testing the commonest values for the interfaces below would be slow
        }
        Property property = component.property();
        if (part == null) {
            return component.mayBeNull() ? null : new Found(property, property.name());
        } else if (part instanceof Optional<?> optional) {
            return optional.isPresent() ? findIn(optional.get(), component) : null;
        } else if (part instanceof Collection<?> elements) {
            return findInAll(elements, component);
        } else if (part instanceof Map<?, ?> map) {
            return findInAll(map.values(), component);
        } else if (part instanceof Object[] array) {
            return findInAll(Arrays.asList(array), component);
        }
        Found nested = find(part);
        return nested == null ? null : new Found(nested.property(), property.name() + "." + nested.path());
    }

    private static @Nullable Found findInAll(Collection<?> elements, Component component) {
        for (Object element : elements) {
            Found found = findIn(element, component);
            if (found != null) {
                return found;
            }
        }
        return null;
    }
}
