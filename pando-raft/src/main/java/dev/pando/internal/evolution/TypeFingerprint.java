package dev.pando.internal.evolution;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Codec;
import dev.pando.internal.format.Checksums;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A checksum of the class files of a type, and of the types that it reaches through its fields, getters and supertypes.
 * {@link ResultFormat} uses it to notice that two members have different code for a result type or a codec.
 *
 * <p>The search also finds out whether the type is <em>closed</em>: whether these class files alone decide which JSON
 * fields a value has. A record of strings and numbers is closed. A type with an {@code Object} or {@code Map} field is
 * not, and neither is a type that could not be searched completely. Thread-safe once it is built.
 */
final class TypeFingerprint {
    private static final ClassValue<TypeFingerprint> CACHE = new ClassValue<>() {
        @Override
        protected TypeFingerprint computeValue(Class<?> type) {
            return new TypeFingerprint(type);
        }
    };

    /** Bounds the search, because a codec's fields may lead to a whole library. */
    private static final int MAX_CLASSES = 200;

    private static final Set<Class<?>> SCALARS = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class);
    /** The types that become JSON arrays, so that only their element type matters. */
    private static final Set<Type> SEQUENCES = Set.of(List.class, Set.class, Collection.class);

    private final Set<Class<?>> seen = new HashSet<>();
    private final Queue<Type> unvisited = new ArrayDeque<>();
    private long value;
    private boolean isClosed = true;

    private TypeFingerprint(Class<?> root) {
        unvisited.add(root);
        while (!unvisited.isEmpty() && seen.size() < MAX_CLASSES) {
            Type next = unvisited.remove();
            try {
                visit(next);
            } catch (IOException | LinkageError | RuntimeException e) { // such as a missing optional dependency
                isClosed = false;
            }
        }
        isClosed &= unvisited.isEmpty();
        unvisited.clear();
        seen.clear();
    }

    static TypeFingerprint of(Class<?> type) {
        // A value cached in a class of the JDK would keep a redeployed application's class loader.
        return type.getClassLoader() == null ? new TypeFingerprint(type) : CACHE.get(type);
    }

    long value() {
        return value;
    }

    /** Returns whether these class files alone decide which JSON fields the default mapper writes for a value. */
    boolean isClosed() {
        return isClosed;
    }

    private void visit(Type type) throws IOException {
        if (type instanceof ParameterizedType generic) {
            unvisited.addAll(List.of(generic.getActualTypeArguments()));
            if (!SEQUENCES.contains(generic.getRawType())) {
                unvisited.add(generic.getRawType());
            }
            return;
        }
        if (!(type instanceof Class<?> plain)) {
            isClosed = false; // a type variable, wildcard or generic array
            return;
        }
        if (plain.isArray()) {
            unvisited.add(plain.getComponentType());
        } else if (!seen.contains(plain)) {
            seen.add(plain);
            visitClass(plain);
        }
    }

    private void visitClass(Class<?> type) throws IOException {
        value += Checksums.of(type.getName().getBytes(UTF_8));
        if (type.isPrimitive() || type.getName().startsWith("java.")) {
            isClosed &= type.isPrimitive() || SCALARS.contains(type);
            return;
        }
        isClosed &= type.isRecord() || type.isEnum() || type.isSealed();
        checkAnnotations(type);
        if (type.isSealed()) {
            unvisited.addAll(List.of(type.getPermittedSubclasses()));
        }
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .filter(parent -> parent != Codec.class && !parent.getName().startsWith("java."))
                .forEach(unvisited::add);
        visitMembers(type);
        addClassFile(type);
    }

    /** Follows fields, getters and the values that a codec decodes, in an order that is the same in every JVM. */
    private void visitMembers(Class<?> type) {
        List<Type> reached = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
                checkAnnotations(field);
                reached.add(field.getGenericType());
            }
        }
        for (Method method : type.getDeclaredMethods()) {
            boolean mayBeEncoded =
                    method.getParameterCount() == 0 || method.getName().equals("decode");
            if (mayBeEncoded && !Modifier.isStatic(method.getModifiers()) && !method.isSynthetic()) {
                checkAnnotations(method);
                reached.add(method.getGenericReturnType());
            }
        }
        reached.sort(Comparator.comparing(Type::getTypeName));
        unvisited.addAll(reached);
    }

    /** Marks the type as not closed if an annotation makes Jackson leave the encoding to other code. */
    private void checkAnnotations(AnnotatedElement element) {
        for (Annotation annotation : element.getAnnotations()) {
            String name = annotation.annotationType().getName();
            if (name.contains(".jackson.databind.") || name.endsWith(".JsonRawValue")) {
                isClosed = false;
            }
        }
    }

    private void addClassFile(Class<?> type) throws IOException {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) {
                isClosed = false;
            } else {
                value += Checksums.of(file.readAllBytes());
            }
        }
    }
}
