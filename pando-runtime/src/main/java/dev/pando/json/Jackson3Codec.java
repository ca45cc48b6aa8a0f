package dev.pando.json;

import dev.pando.Codec;
import dev.pando.internal.evolution.ResultFormat;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;

/**
 * Like {@link JsonCodec}, for Jackson 3. This is a separate class so that each compiles without the other Jackson.
 *
 * <p>The mapper decides the stored format, and Jackson 3's own defaults differ from Jackson 2's. Before passing your
 * own mapper, check that it reads the existing log.
 *
 * @param <T> a type that the mapper can serialize and deserialize
 * @apiNote Application API.
 */
public final class Jackson3Codec<T> implements Codec<T> {
    private final String typeName;
    private final String advice;
    private final ObjectWriter writer;
    private final ObjectReader reader;

    private Jackson3Codec(ObjectMapper mapper, JavaType type) {
        TypeSurvey<JavaType> survey = new TypeSurvey<>(new Jackson3Inspector(mapper), type);
        survey.check();
        ObjectMapper complete = Jackson3Additions.addTo(mapper, survey);
        this.typeName = type.toCanonical();
        this.advice = survey.advice();
        this.writer = complete.writerFor(type);
        this.reader = complete.readerFor(type);
        ResultFormat.registerJson(this, Jackson3Marker.encoder(writer, typeName));
    }

    /**
     * Returns a codec that reads and writes the same JSON as {@link JsonCodec#of(Class)} with Jackson 2.
     *
     * @throws IllegalArgumentException if Jackson cannot write the type; the message says what is missing
     */
    public static <T> Jackson3Codec<T> of(Class<T> type) {
        return of(type, Jackson3Defaults.MAPPER);
    }

    /** Returns a codec that uses the given mapper. */
    @SuppressWarnings("exports") // only callers that have Jackson 3 use this
    public static <T> Jackson3Codec<T> of(Class<T> type, ObjectMapper mapper) {
        return new Jackson3Codec<>(mapper, mapper.constructType(type));
    }

    /** Returns a codec for a generic type, such as {@code new TypeReference<List<String>>() {}}. */
    @SuppressWarnings("exports") // only callers that have Jackson 3 use this
    public static <T> Jackson3Codec<T> of(TypeReference<T> type, ObjectMapper mapper) {
        return new Jackson3Codec<>(mapper, mapper.constructType(type.getType()));
    }

    /** @throws IllegalArgumentException if Jackson cannot serialize the value */
    @Override
    public byte[] encode(T value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (JacksonException | IllegalArgumentException e) {
            throw JsonFailures.encoding(typeName, e);
        }
    }

    /** Ignores the order of properties and array elements, like {@link JsonCodec#resultChecksum}. */
    @Override
    public long resultChecksum(byte[] encoded) {
        return JsonChecksum.of(encoded);
    }

    @Override
    public T decode(byte[] bytes) {
        T value;
        try {
            value = reader.readValue(bytes);
        } catch (JacksonException | IllegalArgumentException | NullPointerException e) {
            throw JsonFailures.decoding(typeName, e, advice);
        }
        return JsonFailures.requireValue(typeName, value);
    }
}
