package dev.pando.json;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.Codec;
import dev.pando.internal.evolution.ResultFormat;
import java.lang.reflect.Type;

/**
 * A codec that encodes values as JSON with Jackson. The application must add {@code jackson-databind} 2 or 3 itself;
 * Pando does not pull it in. Encoded values stay in the log, so evolve types compatibly: only add properties, and give
 * them defaults. The default mapper ignores unknown properties; configure your own mapper to do the same.
 *
 * <p>{@code java.time} values, {@code Optional} and sealed types need no module and no annotation. The JSON names the
 * case of a sealed type by its simple name, so a renamed case must keep its old name in a {@code JsonTypeName}. If
 * your own mapper lacks support for one of these types, the codec adds it to a copy of the mapper. A null or missing
 * {@code Optional} property is read as empty. A sealed type with your own {@code JsonTypeInfo}, creator or
 * deserializer keeps that form, and needs no {@code JsonSubTypes}.
 *
 * <p>A result that cannot be encoded halts its state machine, so the codec checks its type when you create it. That
 * check cannot see what a property of type {@code Object} will hold.
 *
 * <p>This class runs with either Jackson, but compiling a call to it needs Jackson 2's {@code jackson-core}, which the
 * Spring Boot starter brings. Other applications that have only Jackson 3 use {@link Jackson3Codec}.
 *
 * @param <T> a type that Jackson can serialize and deserialize, such as a record
 * @apiNote Application API.
 */
public final class JsonCodec<T> implements Codec<T> {
    // This class must load without either Jackson: only the factories that take a mapper may use Jackson's types.
    private final Codec<T> codec;

    private JsonCodec(Codec<T> codec) {
        this.codec = codec;
        ResultFormat.registerWrapper(this, codec);
    }

    /**
     * Returns a codec that uses a default mapper, which ignores unknown properties. It uses Jackson 2 if the application
     * has it, and otherwise Jackson 3, configured to read and write the same JSON. Jackson 3's own annotations
     * need your own mapper if Jackson 2 may be present.
     *
     * @throws IllegalArgumentException if Jackson cannot write the type; the message says what is missing
     * @throws IllegalStateException if the application has neither Jackson 2 nor Jackson 3
     */
    public static <T> JsonCodec<T> of(Class<T> type) {
        if (isAvailable("com.fasterxml.jackson.databind.ObjectMapper")) {
            return new JsonCodec<>(Jackson2Codec.withDefaults(type));
        }
        if (isAvailable("tools.jackson.databind.ObjectMapper")) {
            return new JsonCodec<>(Jackson3Codec.of(type));
        }
        throw new IllegalStateException("JsonCodec needs Jackson, which was not found. Add the dependency"
                + " tools.jackson.core:jackson-databind (Jackson 3) or com.fasterxml.jackson.core:jackson-databind"
                + " (Jackson 2). On the module path, also require its module.");
    }

    /**
     * Returns a codec that uses the given Jackson 2 mapper, which must not be reconfigured afterwards. For a Jackson 3
     * mapper, use {@link Jackson3Codec}.
     */
    @SuppressWarnings("exports") // only callers that have Jackson use this
    public static <T> JsonCodec<T> of(Class<T> type, ObjectMapper mapper) {
        return new JsonCodec<>(Jackson2Codec.of(mapper, type));
    }

    /** Returns a codec for a generic type, such as {@code new TypeReference<List<String>>() {}}. */
    @SuppressWarnings("exports") // only callers that have Jackson use this
    public static <T> JsonCodec<T> of(TypeReference<T> type, ObjectMapper mapper) {
        return new JsonCodec<>(Jackson2Codec.of(mapper, type.getType()));
    }

    /**
     * Returns a Jackson 2 mapper that handles a type as a codec would, for JSON that you read or write yourself. The
     * result is the given mapper, or a copy with what that one lacks.
     *
     * @throws IllegalArgumentException if the mapper cannot both write and read every part of the type
     */
    @SuppressWarnings("exports") // only callers that have Jackson use this
    public static ObjectMapper mapperFor(Type type, ObjectMapper mapper) {
        return Jackson2Codec.mapperFor(type, mapper);
    }

    /** Returns whether this module can use a class. A named module cannot use one that is on the class path. */
    private static boolean isAvailable(String className) {
        try {
            Class<?> found = Class.forName(className, false, JsonCodec.class.getClassLoader());
            return JsonCodec.class.getModule().canRead(found.getModule());
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** @throws IllegalArgumentException if Jackson cannot serialize the value */
    @Override
    public byte[] encode(T value) {
        return codec.encode(value);
    }

    /**
     * Ignores the order of properties and array elements, which differs between JVMs for equal maps and sets. Members
     * use this checksum only if another codec delegates to it. They compare this codec's own results as values.
     */
    @Override
    public long resultChecksum(byte[] encoded) {
        return JsonChecksum.of(encoded);
    }

    @Override
    public T decode(byte[] bytes) {
        return codec.decode(bytes);
    }
}
