package dev.pando.service.values;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the constructors of a value's records still accept their components, as they must when the value is read
 * back. A handler may have modified a record's list after its construction. Much cheaper than decoding. Stateless.
 */
final class Reconstruction {
    /** Empty for a record that has no mutable part. */
    private static final ClassValue<Optional<Canonical>> CONSTRUCTORS = new ClassValue<>() {
        @Override
        protected Optional<Canonical> computeValue(Class<?> type) {
            JavaType record = TypeFactory.defaultInstance().constructType(type);
            return Types.isImmutable(record) ? Optional.empty() : Optional.of(Canonical.of(record));
        }
    };

    private record Canonical(Constructor<?> constructor, List<Property> components) {
        static Canonical of(JavaType type) {
            List<Property> components = Property.allOf(type);
            Class<?>[] parameters = components.stream()
                    .map(component -> component.field().getType())
                    .toArray(Class<?>[]::new);
            try {
                Constructor<?> constructor = type.getRawClass().getDeclaredConstructor(parameters);
                Property.open(constructor, type.getRawClass());
                return new Canonical(constructor, components);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(type + " lacks its canonical constructor.", e);
            }
        }

        boolean accepts(Object record) {
            @Nullable Object[] arguments = new Object[components.size()];
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = components.get(i).read(record);
            }
            try {
                Object unused = constructor.newInstance(arguments);
            } catch (ReflectiveOperationException e) {
                return false;
            }
            return allSucceed(Arrays.asList(arguments));
        }
    }

    private Reconstruction() {}

    static boolean succeeds(@Nullable Object value) {
        if (value == null || value instanceof String || value instanceof Number) {
            return true; // testing the commonest values for the interfaces below would be slow
        } else if (value instanceof Record) {
            Optional<Canonical> canonical = CONSTRUCTORS.get(value.getClass());
            return canonical.isEmpty() || canonical.get().accepts(value);
        } else if (value instanceof Optional<?> optional) {
            return succeeds(optional.orElse(null));
        } else if (value instanceof Collection<?> elements) {
            return allSucceed(elements);
        } else if (value instanceof Map<?, ?> map) {
            return allSucceed(map.values());
        }
        return !(value instanceof Object[] array) || allSucceed(Arrays.asList(array));
    }

    private static boolean allSucceed(Collection<?> values) {
        for (Object value : values) {
            if (!succeeds(value)) {
                return false;
            }
        }
        return true;
    }
}
