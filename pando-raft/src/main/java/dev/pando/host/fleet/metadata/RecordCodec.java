package dev.pando.host.fleet.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the fleet's records by their structure, as docs/reference/wire-format.md describes. The order of a record's
 * components, and the names of enum constants and of sealed interfaces' records, are therefore part of the format.
 */
public class RecordCodec<T> implements Codec<T> {
    /** Encodes a null member id, the only value that may be null. */
    private static final MemberId NO_MEMBER = new MemberId(0, 0);

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            List<RecordComponent> components = componentsOf(type);
            try {
                return new Shape(
                        components,
                        type.getConstructor(components.stream()
                                .map(RecordComponent::getType)
                                .toArray(Class<?>[]::new)));
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(type + " is not public.", e);
            }
        }
    };

    private final Class<T> root;

    private record Shape(List<RecordComponent> components, Constructor<?> constructor) {}

    public RecordCodec(Class<T> root) {
        this.root = root;
    }

    /** Returns the components that are encoded. A server is its id and address, because hosts have no witnesses. */
    public static List<RecordComponent> componentsOf(Class<?> record) {
        List<RecordComponent> all = List.of(record.getRecordComponents());
        return record == Server.class ? all.subList(0, 2) : all;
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
            return Objects.requireNonNull(root.cast(read(root, bytes.duplicate())));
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
                write(argument(type, 0), item, out);
            }
        } else if (value instanceof Map<?, ?> map) {
            out.writeInt(map.size());
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                write(argument(type, 0), entry.getKey(), out);
                write(argument(type, 1), entry.getValue(), out);
            }
        } else {
            if (((Class<?>) type).isInterface()) {
                write(type, value.getClass().getSimpleName(), out);
            }
            for (RecordComponent component : SHAPES.get(value.getClass()).components) {
                Object part = Objects.requireNonNullElse(component.getAccessor().invoke(value), NO_MEMBER);
                boolean isOmitted = part.equals(Optional.empty()) && component.isAnnotationPresent(Trailing.class);
                if (!isOmitted) {
                    write(component.getGenericType(), part, out);
                }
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
            return raw.getField(readText(in)).get(null);
        } else if (raw.isInterface()) {
            String name = readText(in);
            return readRecord(
                    Stream.of(raw.getNestMembers())
                            .filter(each -> each.getSimpleName().equals(name))
                            .findFirst()
                            .orElseThrow(() -> new ClassNotFoundException(name))
                            .asSubclass(raw),
                    in);
        }
        return readRecord(raw, in);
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
                map.put(read(argument(type, 0), in), read(argument(type, 1), in));
            }
            return map;
        }
        Collection<Object> items = type.getRawType().equals(Set.class) ? new LinkedHashSet<>() : new ArrayList<>();
        for (int i = 0; i < count; i++) {
            items.add(Objects.requireNonNull(read(argument(type, 0), in)));
        }
        return type.getRawType().equals(Optional.class) ? items.stream().findFirst() : items;
    }

    private static String readText(ByteBuffer in) {
        byte[] bytes = new byte[readCount(in)];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }

    private static int readCount(ByteBuffer in) {
        return Objects.checkIndex(in.getInt(), in.remaining() + 1);
    }

    private static Type argument(Type type, int position) {
        return ((ParameterizedType) type).getActualTypeArguments()[position];
    }
}
