package dev.pando.host.fleet.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.AccessStatus;
import dev.pando.Codec;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the fleet's commands, requests and state by reflection. Thread-safe.
 *
 * <ul>
 *   <li>A record is its components, in order. If its declared type is a sealed interface, its simple name comes first.
 *   <li>A string, collection or map is a count, followed by its bytes or items.
 *   <li>An optional value is a list of at most one item.
 *   <li>An enum constant is its name.
 * </ul>
 *
 * <p>Renaming such a record or constant, or reordering components, therefore changes the stored format and the wire
 * format. See docs/reference/wire-format.md.
 */
public class RecordCodec<T> implements Codec<T> {
    /** Encodes a null member id, the only value that may be null. */
    private static final MemberId NO_MEMBER = new MemberId(0, 0);

    /** A {@link Server} is encoded as its id and address. The rest describes witnesses, which hosts do not run. */
    private static final int SERVER_COMPONENTS = 2;

    /** The later components of an {@link AccessStatus} travel at the end of a host's description. */
    private static final int ACCESS_COMPONENTS = 4;

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            List<RecordComponent> components = componentsOf(type);
            Class<?>[] parameters =
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
            try {
                return new Shape(components, type.getConstructor(parameters));
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(type + " is not public.", e);
            }
        }
    };

    private final Class<T> root;

    /** The encoded components of a record class, and the constructor that takes them. */
    private record Shape(List<RecordComponent> components, Constructor<?> constructor) {}

    public RecordCodec(Class<T> root) {
        this.root = root;
    }

    /** Returns the components of a record class that are encoded. */
    public static List<RecordComponent> componentsOf(Class<?> record) {
        List<RecordComponent> all = List.of(record.getRecordComponents());
        if (record == AccessStatus.class) {
            return all.subList(0, ACCESS_COMPONENTS);
        }
        return record == Server.class ? all.subList(0, SERVER_COMPONENTS) : all;
    }

    @Override
    public byte[] encode(T value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(root, value, new DataOutputStream(bytes));
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("A " + root.getSimpleName() + " cannot be encoded.", e);
        }
        return bytes.toByteArray();
    }

    @Override
    public T decode(byte[] bytes) {
        return decode(ByteBuffer.wrap(bytes));
    }

    @Override
    public T decode(ByteBuffer bytes) {
        try {
            Object value = read(root, bytes.duplicate());
            return Objects.requireNonNull(root.cast(value));
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "The " + root.getSimpleName() + " is invalid, or from a newer version: "
                            + Objects.requireNonNullElse(e.getCause(), e),
                    e);
        }
    }

    private static void write(Type type, Object value, DataOutputStream out)
            throws IOException, ReflectiveOperationException {
        if (value instanceof Long number) {
            out.writeLong(number);
        } else if (value instanceof Integer number) {
            out.writeInt(number);
        } else if (value instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else if (value instanceof String text) {
            byte[] bytes = text.getBytes(UTF_8);
            out.writeInt(bytes.length);
            out.write(bytes);
        } else if (value instanceof Enum<?> constant) {
            write(type, constant.name(), out);
        } else if (value instanceof Optional<?> optional) {
            write(type, optional.stream().toList(), out);
        } else if (value instanceof Collection<?> items) {
            out.writeInt(items.size());
            for (Object item : items) {
                write(typeArgument(type, 0), item, out);
            }
        } else if (value instanceof Map<?, ?> map) {
            out.writeInt(map.size());
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                write(typeArgument(type, 0), entry.getKey(), out);
                write(typeArgument(type, 1), entry.getValue(), out);
            }
        } else {
            writeRecord((Class<?>) type, value, out);
        }
    }

    private static void writeRecord(Class<?> declaredType, Object record, DataOutputStream out)
            throws IOException, ReflectiveOperationException {
        if (declaredType.isInterface()) {
            write(String.class, record.getClass().getSimpleName(), out);
        }
        for (RecordComponent component : SHAPES.get(record.getClass()).components) {
            Object value = Objects.requireNonNullElse(component.getAccessor().invoke(record), NO_MEMBER);
            boolean isOmitted = value.equals(Optional.empty()) && component.isAnnotationPresent(Trailing.class);
            if (!isOmitted) {
                write(component.getGenericType(), value, out);
            }
        }
    }

    private static @Nullable Object read(Type type, ByteBuffer in) throws ReflectiveOperationException {
        if (!(type instanceof Class<?> raw)) {
            return readCollection((ParameterizedType) type, in);
        } else if (raw == long.class || raw == Long.class) {
            return in.getLong();
        } else if (raw == int.class) {
            return in.getInt();
        } else if (raw == boolean.class || raw == Boolean.class) {
            return in.get() != 0;
        } else if (raw == String.class) {
            return readText(in);
        } else if (raw.isEnum()) {
            String constantName = readText(in);
            return raw.getField(constantName).get(null);
        } else if (raw.isInterface()) {
            String name = readText(in);
            return readRecord(implementationOf(raw, name), in);
        }
        return readRecord(raw, in);
    }

    /** Finds a record that is declared inside a sealed interface. */
    private static Class<?> implementationOf(Class<?> sealedType, String simpleName) throws ClassNotFoundException {
        for (Class<?> nested : sealedType.getNestMembers()) {
            if (nested.getSimpleName().equals(simpleName)) {
                return nested.asSubclass(sealedType);
            }
        }
        throw new ClassNotFoundException(simpleName);
    }

    private static @Nullable Object readRecord(Class<?> record, ByteBuffer in) throws ReflectiveOperationException {
        Shape shape = SHAPES.get(record);
        List<@Nullable Object> values = new ArrayList<>();
        for (RecordComponent component : shape.components) {
            if (!in.hasRemaining() && component.isAnnotationPresent(Trailing.class)) {
                values.add(Optional.empty());
            } else {
                values.add(read(component.getGenericType(), in));
            }
        }
        Object value = shape.constructor.newInstance(values.toArray());
        return value.equals(NO_MEMBER) ? null : value;
    }

    private static Object readCollection(ParameterizedType type, ByteBuffer in) throws ReflectiveOperationException {
        int count = readCount(in);
        if (type.getRawType().equals(Map.class)) {
            Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
            for (int i = 0; i < count; i++) {
                Object key = read(typeArgument(type, 0), in);
                Object value = read(typeArgument(type, 1), in);
                map.put(key, value);
            }
            return map;
        }
        Collection<Object> items = type.getRawType().equals(Set.class) ? new LinkedHashSet<>() : new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Object item = read(typeArgument(type, 0), in);
            items.add(Objects.requireNonNull(item));
        }
        return type.getRawType().equals(Optional.class) ? items.stream().findFirst() : items;
    }

    private static String readText(ByteBuffer in) {
        byte[] bytes = new byte[readCount(in)];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }

    /** Rejects a count that exceeds the remaining bytes, so that corrupt input cannot cause a huge allocation. */
    private static int readCount(ByteBuffer in) {
        int count = in.getInt();
        return Objects.checkIndex(count, in.remaining() + 1);
    }

    private static Type typeArgument(Type type, int position) {
        return ((ParameterizedType) type).getActualTypeArguments()[position];
    }
}
