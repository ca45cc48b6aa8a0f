package dev.pando.service.values;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.ResolvedRecursiveType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.Currency;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/** Classifies the application's types. */
public final class Types {
    private static final Set<Class<?>> CONSTANTS = Set.of(
            Void.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            String.class,
            BigDecimal.class,
            BigInteger.class,
            UUID.class,
            URI.class,
            Currency.class,
            Locale.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class);

    private Types() {}

    public static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    public static boolean isOptionalNumber(Class<?> type) {
        return type == OptionalInt.class || type == OptionalLong.class || type == OptionalDouble.class;
    }

    /** Returns whether a class is an immutable value without parts, such as a number, a string, a time or an enum. */
    public static boolean isScalar(Class<?> type) {
        return !type.isArray()
                && (type.isPrimitive()
                        || type.isEnum()
                        || CONSTANTS.contains(type)
                        || type.getPackageName().equals("java.time"));
    }

    /** Returns whether a type consists only of scalars, in records and sealed interfaces. */
    static boolean isImmutable(JavaType type) {
        return partsOf(type).stream()
                .allMatch(part -> isScalar(part) || part.isRecord() || (part.isSealed() && part.isInterface()));
    }

    /** Returns the class of a type, and those of its type arguments, elements, components and cases at any depth. */
    static Set<Class<?>> partsOf(JavaType type) {
        Set<Class<?>> parts = new LinkedHashSet<>();
        collect(type, parts);
        return parts;
    }

    private static void collect(JavaType type, Set<Class<?>> parts) {
        Class<?> raw = type.getRawClass();
        boolean isNew = parts.add(raw);
        if (type instanceof ResolvedRecursiveType) {
            return;
        }
        type.getBindings().getTypeParameters().forEach(argument -> collect(argument, parts));
        if (!isNew || isScalar(raw)) {
            return;
        }
        TypeFactory types = TypeFactory.defaultInstance();
        if (raw.isArray()) {
            collect(type.getContentType(), parts);
        } else if (raw.isRecord()) {
            for (RecordComponent component : raw.getRecordComponents()) {
                collect(types.resolveMemberType(component.getGenericType(), type.getBindings()), parts);
            }
        } else if (raw.isSealed()) {
            for (Class<?> subclass : raw.getPermittedSubclasses()) {
                collect(types.constructType(subclass), parts);
            }
        }
    }
}
