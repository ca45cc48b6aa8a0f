package dev.pando.service.values;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.ResolvedRecursiveType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Clock;
import java.util.Collection;
import java.util.Currency;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

    /** Returns whether a serializer or a deserializer is the application's own code, which Pando trusts. */
    static boolean isOfApplication(Object coder) {
        String name = coder.getClass().getName();
        return Stream.of("com.fasterxml.jackson.", "dev.pando.json.", Types.class.getPackageName() + ".")
                .noneMatch(name::startsWith);
    }

    static boolean isOfKotlin(Class<?> type) {
        return Stream.of(type.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
    }

    static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    static boolean isOptional(Class<?> type) {
        return type == Optional.class || isOptionalNumber(type);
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

    /**
     * Returns the instance of a class that is built like a Kotlin {@code object}, or null for any other class. Such a
     * class declares only private constructors and static fields, and {@code INSTANCE} is its one field of its own
     * type.
     */
    public static @Nullable Object singletonOf(Class<?> type) {
        if (isOfJdk(type) || type.isEnum()) {
            return null;
        }
        List<Field> fields = List.of(type.getDeclaredFields());
        List<Field> instances =
                fields.stream().filter(field -> field.getType() == type).toList();
        boolean isSingleton = instances.size() == 1
                && instances.get(0).getName().equals("INSTANCE")
                && fields.stream().allMatch(field -> Modifier.isStatic(field.getModifiers()))
                && Stream.of(type.getDeclaredConstructors()).allMatch(one -> Modifier.isPrivate(one.getModifiers()));
        if (!isSingleton) {
            return null;
        }
        try {
            instances.get(0).trySetAccessible();
            return instances.get(0).get(null);
        } catch (IllegalAccessException e) {
            return null;
        }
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

    /** Like {@link #partsOf}, and also follows the fields of the application's other classes. */
    static Set<Class<?>> partsWithFieldsOf(JavaType type) {
        Set<Class<?>> parts = partsOf(type);
        int known = 0;
        while (known < parts.size()) {
            List<Class<?>> added = parts.stream().skip(known).toList();
            known = parts.size();
            added.stream()
                    .filter(part -> !isScalar(part) && !part.isRecord())
                    .flatMap(part -> Property.readableOf(part).stream())
                    .forEach(field -> collect(field.type(), parts));
        }
        return parts;
    }

    /** Returns whether a value of this declared class may have parts that {@link #partsWithFieldsOf} cannot find. */
    static boolean isOpen(Class<?> type) {
        boolean isAbstract = Modifier.isAbstract(type.getModifiers()) && !type.isArray() && !type.isEnum();
        return type == Object.class || (isAbstract && !type.isSealed() && !isOfJdk(type));
    }

    /** Returns whether a type consists only of scalars, in records, arrays, optionals, lists, sets and maps. */
    static boolean isPlainData(JavaType type) {
        if (type.isMapLikeType() && !isScalar(type.getKeyType().getRawClass())) {
            return false;
        }
        Set<Class<?>> containers = Set.of(Optional.class, Collection.class, List.class, Set.class, Map.class);
        return partsOf(type).stream()
                .allMatch(part -> (isScalar(part) && part != Clock.class)
                        || part.isRecord()
                        || part.isArray()
                        || containers.contains(part));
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

    /** Returns the concrete classes of a type: itself, and the cases of a sealed one at any depth. */
    static Stream<Class<?>> casesOf(Class<?> type) {
        boolean hasCases = type.isSealed() && !type.isEnum();
        Stream<Class<?>> own =
                Modifier.isAbstract(type.getModifiers()) && !type.isEnum() ? Stream.empty() : Stream.of(type);
        return hasCases
                ? Stream.concat(own, Stream.of(type.getPermittedSubclasses()).flatMap(Types::casesOf))
                : own;
    }
}
