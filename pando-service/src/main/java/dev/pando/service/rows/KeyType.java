package dev.pando.service.rows;

import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.pando.service.values.Property;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps the class of a key, or of a key's component, to {@link KeyPart}s. Immutable. */
sealed interface KeyType {
    /** @throws IllegalArgumentException if the value is null, has a null, or has another class */
    void write(@Nullable Object value, KeyBuffer out);

    Object read(ByteBuffer in);

    /** Returns the types of a value's parts, in order. */
    Stream<Scalar> scalars();

    /** Returns a copy whose enums are stored as other texts. The iterator has an element for each of the {@link #scalars}. */
    KeyType withTexts(Iterator<Map<Enum<?>, String>> texts);

    /** @throws IllegalArgumentException if a key cannot have that class */
    static KeyType of(Class<?> type) {
        return of("", type, Set.of());
    }

    private static KeyType of(String name, Class<?> declared, Set<Class<?>> enclosing) {
        Class<?> type = MethodType.methodType(declared).wrap().returnType();
        KeyPart part = type.isEnum() ? KeyPart.TEXT : Scalar.PARTS.get(type);
        if (part != null) {
            return new Scalar(name, type, part, Scalar.narrowingTo(type), Map.of());
        }
        List<Method> accessors = Composite.accessorsOf(type);
        if (accessors.isEmpty() || enclosing.contains(type)) {
            throw new IllegalArgumentException("A key cannot hold a " + type.getTypeName() + ". Use a String, a number,"
                    + " a boolean, an enum, a UUID, an Instant, a LocalDate, a LocalDateTime, or a record of those.");
        }
        Set<Class<?>> path = new HashSet<>(enclosing);
        path.add(type);
        List<Property> fields = Property.allOf(TypeFactory.defaultInstance().constructType(type));
        List<KeyType> components = new ArrayList<>();
        for (int i = 0; i < accessors.size(); i++) {
            String own =
                    i < fields.size() ? fields.get(i).name() : accessors.get(i).getName();
            components.add(
                    of(name.isEmpty() ? own : name + "." + own, accessors.get(i).getReturnType(), path));
        }
        return new Composite(Composite.constructorOf(type, accessors), accessors, components);
    }

    private static IllegalArgumentException mismatch(Class<?> expected, @Nullable Object value) {
        String found = value == null ? "null" : "a " + value.getClass().getSimpleName();
        return new IllegalArgumentException("It has " + found + " in place of a " + expected.getSimpleName() + ".");
    }

    /**
     * @param name the stored names of the components that lead to this part; empty if it is the whole key
     * @param narrowing converts what the part decodes to the type
     * @param texts how an enum's constants are stored; empty to store their names
     */
    record Scalar(String name, Class<?> type, KeyPart part, UnaryOperator<Object> narrowing, Map<Enum<?>, String> texts)
            implements KeyType {
        private static final Map<Class<?>, KeyPart> PARTS = Map.ofEntries(
                Map.entry(String.class, KeyPart.TEXT),
                Map.entry(Byte.class, KeyPart.INTEGER),
                Map.entry(Short.class, KeyPart.INTEGER),
                Map.entry(Integer.class, KeyPart.INTEGER),
                Map.entry(Long.class, KeyPart.INTEGER),
                Map.entry(Float.class, KeyPart.FLOATING),
                Map.entry(Double.class, KeyPart.FLOATING),
                Map.entry(BigInteger.class, KeyPart.DECIMAL),
                Map.entry(BigDecimal.class, KeyPart.DECIMAL),
                Map.entry(Boolean.class, KeyPart.BOOLEAN),
                Map.entry(UUID.class, KeyPart.ID),
                Map.entry(Instant.class, KeyPart.INSTANT),
                Map.entry(LocalDateTime.class, KeyPart.DATE_AND_TIME),
                Map.entry(LocalDate.class, KeyPart.DATE));

        private static final Map<Class<?>, UnaryOperator<Object>> NARROWINGS = Map.of(
                Byte.class, value -> BigInteger.valueOf((Long) value).byteValueExact(),
                Short.class, value -> BigInteger.valueOf((Long) value).shortValueExact(),
                Integer.class, value -> Math.toIntExact((Long) value),
                Float.class, value -> exactFloat((Double) value),
                BigInteger.class, value -> ((BigDecimal) value).toBigIntegerExact());

        private static float exactFloat(double value) {
            if (Double.compare((float) value, value) != 0) {
                throw new ArithmeticException(value + " is not a float");
            }
            return (float) value;
        }

        @SuppressWarnings({"unchecked", "rawtypes"}) // the class is an enum
        private static UnaryOperator<Object> narrowingTo(Class<?> type) {
            if (type.isEnum()) {
                return name -> Enum.valueOf((Class) type, (String) name);
            }
            return NARROWINGS.getOrDefault(type, UnaryOperator.identity());
        }

        @Override
        public void write(@Nullable Object value, KeyBuffer out) {
            if (value == null || !accepts(value)) {
                throw mismatch(type, value);
            }
            part.write(value instanceof Enum<?> constant ? texts.getOrDefault(constant, constant.name()) : value, out);
        }

        /** A prefix may give an {@code int} for a {@code long}, because both have one encoding. */
        private boolean accepts(Object value) {
            return type.isInstance(value) || (part == KeyPart.INTEGER && PARTS.get(value.getClass()) == part);
        }

        @Override
        public Object read(ByteBuffer in) {
            return narrowing.apply(part.read(in));
        }

        @Override
        public Stream<Scalar> scalars() {
            return Stream.of(this);
        }

        @Override
        public KeyType withTexts(Iterator<Map<Enum<?>, String>> all) {
            Map<Enum<?>, String> own = all.next();
            if (own.isEmpty()) {
                return this;
            }
            Map<Object, Enum<?>> constants = new HashMap<>();
            own.forEach((constant, text) -> constants.put(text, constant));
            UnaryOperator<Object> lookup = text -> Optional.<Object>ofNullable(constants.get(text))
                    .orElseThrow(() ->
                            new IllegalArgumentException(type.getSimpleName() + " has no constant " + text + "."));
            return new Scalar(name, type, part, lookup, own);
        }
    }

    /** A record or a Kotlin data class, which sorts by its first component, then by its second, and so on. */
    record Composite(Constructor<?> constructor, List<Method> accessors, List<KeyType> components) implements KeyType {
        /** Returns an empty list for any other class. */
        private static List<Method> accessorsOf(Class<?> type) {
            List<Method> accessors = new ArrayList<>();
            if (type.isRecord()) {
                Stream.of(type.getRecordComponents())
                        .map(RecordComponent::getAccessor)
                        .forEach(accessors::add);
            } else {
                Optional<Method> next = kotlinComponent(type, 1);
                for (; next.isPresent(); next = kotlinComponent(type, accessors.size() + 1)) {
                    accessors.add(next.get());
                }
            }
            accessors.forEach(accessor -> open(accessor, type));
            return List.copyOf(accessors);
        }

        /** The accessor of an {@code internal} property has a suffix, as in {@code component2$shop}. */
        private static Optional<Method> kotlinComponent(Class<?> type, int number) {
            String name = "component" + number;
            return Stream.of(type.getDeclaredMethods())
                    .filter(method -> method.getParameterCount() == 0)
                    .filter(method ->
                            method.getName().equals(name) || method.getName().startsWith(name + "$"))
                    .findAny();
        }

        private static Constructor<?> constructorOf(Class<?> type, List<Method> accessors) {
            Class<?>[] parameters =
                    accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new);
            try {
                Constructor<?> constructor = type.getDeclaredConstructor(parameters);
                open(constructor, type);
                return constructor;
            } catch (NoSuchMethodException e) {
                throw new IllegalArgumentException(
                        type.getName()
                                + " has no constructor for its components. A key cannot hold a Kotlin value class.",
                        e);
            }
        }

        private static void open(AccessibleObject member, Class<?> type) {
            boolean isOpen = member.trySetAccessible();
            if (!isOpen) {
                throw new IllegalArgumentException(
                        "Open the package of " + type.getName() + " to the module dev.pando.service.");
            }
        }

        @Override
        public void write(@Nullable Object value, KeyBuffer out) {
            if (!constructor.getDeclaringClass().isInstance(value)) {
                throw mismatch(constructor.getDeclaringClass(), value);
            }
            try {
                for (int i = 0; i < components.size(); i++) {
                    components.get(i).write(accessors.get(i).invoke(value), out);
                }
            } catch (ReflectiveOperationException e) {
                throw failure(e);
            }
        }

        @Override
        public Object read(ByteBuffer in) {
            Object[] arguments = new Object[components.size()];
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = components.get(i).read(in);
            }
            try {
                return constructor.newInstance(arguments);
            } catch (ReflectiveOperationException e) {
                throw failure(e);
            }
        }

        @Override
        public Stream<Scalar> scalars() {
            return components.stream().flatMap(KeyType::scalars);
        }

        @Override
        public KeyType withTexts(Iterator<Map<Enum<?>, String>> texts) {
            List<KeyType> changed = new ArrayList<>();
            components.forEach(component -> changed.add(component.withTexts(texts)));
            return new Composite(constructor, accessors, changed);
        }

        private static IllegalArgumentException failure(ReflectiveOperationException e) {
            Throwable cause = e instanceof InvocationTargetException call ? call.getTargetException() : e;
            return new IllegalArgumentException("Its class threw " + cause, cause);
        }
    }
}
