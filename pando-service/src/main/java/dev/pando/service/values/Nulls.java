package dev.pando.service.values;

import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a request that contains a null. A missing HTTP parameter easily becomes one, and a handler that does not
 * expect it would halt the service on every member.
 */
public final class Nulls {
    static final String PROBLEM = "is missing, is null or contains null";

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

    /** @param path returns the place of the null, with the names that a mapper gives the components */
    private record Found(Property property, Function<DeserializationConfig, String> path) {
        Found within(String step) {
            return new Found(property, config -> FieldPaths.join(step, path.apply(config)));
        }

        Found within(Property owner) {
            return new Found(property, config -> FieldPaths.join(jsonNameOf(owner, config), path.apply(config)));
        }

        private static String jsonNameOf(Property component, DeserializationConfig config) {
            Field field = component.field();
            return config.introspect(config.constructType(field.getDeclaringClass())).findProperties().stream()
                    .filter(property -> property.getInternalName().equals(field.getName()))
                    .map(BeanPropertyDefinition::getName)
                    .findFirst()
                    .orElse(component.name());
        }
    }

    /** Whether a search enters the records that a component holds. */
    private enum Depth {
        OWN,
        NESTED
    }

    private Nulls() {}

    /** Accepts any annotation named {@code Nullable}, on the field or anywhere in its type. */
    static boolean isMarked(Field field) {
        String annotations = field.getAnnotatedType() + Arrays.toString(field.getAnnotations());
        return annotations.contains("Nullable(");
    }

    static boolean isMarked(Method getter) {
        String annotations = getter.getAnnotatedReturnType() + Arrays.toString(getter.getAnnotations());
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
        Found found = find(value, Depth.NESTED);
        if (found != null) {
            throw new IllegalArgumentException(found.property() + " is null or contains null. If that is allowed,"
                    + " make it an Optional, or mark it with JSpecify's @Nullable.");
        }
    }

    /** Returns the JSON path of the first null that {@link #check} rejects, such as {@code lines[0].item}, or else null. */
    static @Nullable String pathOfFirst(Object value, DeserializationConfig config) {
        Found found = find(value, Depth.NESTED);
        return found == null ? null : found.path().apply(config);
    }

    /** Does the same without entering the records that this one holds. */
    static @Nullable String pathOfOwn(Object record, DeserializationConfig config) {
        Found found = find(record, Depth.OWN);
        return found == null ? null : found.path().apply(config);
    }

    /** Does the same for the arguments of a record's canonical constructor. */
    static @Nullable String pathOfFirst(Class<?> type, @Nullable Object[] arguments, DeserializationConfig config) {
        List<String> names = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
        if (names.size() != arguments.length) {
            return null;
        }
        for (Component component : COMPONENTS.get(type)) {
            Found found =
                    findIn(arguments[names.indexOf(component.property().field().getName())], component, Depth.OWN);
            if (found != null) {
                return found.within(component.property()).path().apply(config);
            }
        }
        return null;
    }

    private static @Nullable Found find(Object value, Depth depth) {
        if (!(value instanceof Record)) {
            return null;
        }
        for (Component component : COMPONENTS.get(value.getClass())) {
            Found found = findIn(component.property().read(value), component, depth);
            if (found != null) {
                return found.within(component.property());
            }
        }
        return null;
    }

    private static @Nullable Found findIn(@Nullable Object part, Component component, Depth depth) {
        if (part instanceof String || part instanceof Number) {
            return null; // testing the commonest values for the interfaces below would be slow
        }
        if (part == null) {
            return component.mayBeNull() ? null : new Found(component.property(), config -> "");
        } else if (part instanceof Optional<?> optional) {
            return optional.isPresent() ? findIn(optional.get(), component, depth) : null;
        } else if (part instanceof Collection<?> elements) {
            return findInAll(elements, component, depth);
        } else if (part instanceof Map<?, ?> map) {
            return findInValues(map, component, depth);
        } else if (part instanceof Object[] array) {
            return findInAll(Arrays.asList(array), component, depth);
        }
        return depth == Depth.NESTED ? find(part, depth) : null;
    }

    private static @Nullable Found findInAll(Collection<?> elements, Component component, Depth depth) {
        int index = 0;
        for (Object element : elements) {
            Found found = findIn(element, component, depth);
            if (found != null) {
                return element == null ? found : found.within("[" + index + "]");
            }
            index++;
        }
        return null;
    }

    private static @Nullable Found findInValues(Map<?, ?> map, Component component, Depth depth) {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            Found found = findIn(entry.getValue(), component, depth);
            if (found != null) {
                return entry.getValue() == null ? found : found.within(String.valueOf(entry.getKey()));
            }
        }
        return null;
    }
}
