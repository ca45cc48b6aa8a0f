package dev.pando.service.snapshot;

import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.pando.service.values.Property;
import dev.pando.service.values.Types;
import java.lang.reflect.Array;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Inspects the values in a state by their own classes, where a {@link Shape} goes by their declared types. */
final class Values {
    /** The JDK's mutable classes that Jackson writes whole. */
    private static final Set<Class<?>> HOLDERS =
            Set.of(AtomicBoolean.class, AtomicInteger.class, AtomicLong.class, Date.class, StringBuilder.class);

    private static final ClassValue<List<Property>> SAVED = new ClassValue<>() {
        @Override
        protected List<Property> computeValue(Class<?> type) {
            return Property.allOf(TypeFactory.defaultInstance().constructType(type));
        }
    };

    private static final ClassValue<List<Property>> READABLE = new ClassValue<>() {
        @Override
        protected List<Property> computeValue(Class<?> type) {
            return Property.readableOf(type);
        }
    };

    private Values() {}

    static List<Property> savedFieldsOf(Class<?> type) {
        return SAVED.get(type);
    }

    /** See {@link Property#readableOf}. */
    static List<Property> readableFieldsOf(Class<?> type) {
        return Types.isOfJdk(type) ? List.of() : READABLE.get(type);
    }

    static boolean isScalar(Object value) {
        return value instanceof Enum
                || (Types.isScalar(value.getClass()) && !value.getClass().isHidden());
    }

    static boolean isHolder(Class<?> type) {
        return HOLDERS.contains(type);
    }

    @SuppressWarnings("JavaUtilDate") // the application has chosen the class
    static Object contentOfHolder(Object holder) {
        return holder instanceof Date date ? date.getTime() : holder.toString();
    }

    static boolean isPrimitiveArray(Class<?> type) {
        return type.isArray() && type.getComponentType().isPrimitive();
    }

    static List<?> elementsOf(Object array) {
        return IntStream.range(0, Array.getLength(array))
                .mapToObj(i -> Array.get(array, i))
                .toList();
    }
}
