package dev.pando.service.values;

import com.fasterxml.jackson.databind.type.TypeFactory;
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

    private Nulls() {}

    /** Accepts any annotation named {@code Nullable}, on the field or anywhere in its type. */
    private static boolean isMarked(Field field) {
        String annotations = field.getAnnotatedType() + Arrays.toString(field.getAnnotations());
        return annotations.contains("Nullable(");
    }

    /** @throws IllegalArgumentException if a record has a null in a component that is not marked as nullable */
    public static void check(Object value) {
        if (value instanceof Record) {
            for (Component component : COMPONENTS.get(value.getClass())) {
                checkPart(component.property().read(value), component);
            }
        }
    }

    private static void checkPart(@Nullable Object part, Component component) {
        if (part instanceof String || part instanceof Number) {
            return; // testing the commonest values for the interfaces below would be slow
        }
        if (part == null) {
            requireMark(component);
        } else if (part instanceof Optional<?> optional) {
            optional.ifPresent(content -> checkPart(content, component));
        } else if (part instanceof Collection<?> elements) {
            elements.forEach(element -> checkPart(element, component));
        } else if (part instanceof Map<?, ?> map) {
            checkPart(map.values(), component);
        } else if (part instanceof Object[] array) {
            checkPart(Arrays.asList(array), component);
        } else {
            check(part);
        }
    }

    private static void requireMark(Component component) {
        if (!component.mayBeNull()) {
            throw new IllegalArgumentException(component.property() + " is null or contains null. If that is allowed,"
                    + " make it an Optional, or mark it with JSpecify's @Nullable.");
        }
    }
}
