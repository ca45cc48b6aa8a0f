package dev.pando.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.pando.Codec;
import dev.pando.internal.Failures;
import java.io.IOException;

/**
 * A codec that encodes values as JSON with Jackson. The application must add {@code jackson-databind} itself; Pando
 * does not pull it in. Encoded values stay in the log, so evolve types compatibly: only add properties, and give
 * them defaults. The default mapper ignores unknown properties; configure your own mapper to do the same.
 *
 * @param <T> a type that Jackson can serialize and deserialize, such as a record
 */
public final class JsonCodec<T> implements Codec<T> {
    private static final ObjectMapper MAPPER =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final String what;
    private final ObjectWriter writer;
    private final ObjectReader reader;

    private JsonCodec(ObjectMapper mapper, JavaType type) {
        this.what = type.toCanonical();
        this.writer = mapper.writerFor(type);
        this.reader = mapper.readerFor(type);
    }

    /** Returns a codec that uses a default {@code ObjectMapper}, which ignores unknown properties. */
    public static <T> JsonCodec<T> of(Class<T> type) {
        return of(type, MAPPER);
    }

    /** Returns a codec that uses the given mapper, which must not be reconfigured afterwards. */
    @SuppressWarnings("exports") // only callers that have Jackson use this
    public static <T> JsonCodec<T> of(Class<T> type, ObjectMapper mapper) {
        return new JsonCodec<>(mapper, mapper.constructType(type));
    }

    /** Returns a codec for a generic type, such as {@code new TypeReference<List<String>>() {}}. */
    @SuppressWarnings("exports") // only callers that have Jackson use this
    public static <T> JsonCodec<T> of(TypeReference<T> type, ObjectMapper mapper) {
        return new JsonCodec<>(mapper, mapper.constructType(type));
    }

    /** @throws IllegalArgumentException if Jackson cannot serialize the value */
    @Override
    public byte[] encode(T value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("Cannot encode " + what + " as JSON: " + Failures.messageOf(e), e);
        }
    }

    /** Ignores the order of properties and array elements, which differs between JVMs for equal maps and sets. */
    @Override
    public long resultChecksum(byte[] encoded) {
        return JsonChecksum.of(encoded);
    }

    @Override
    public T decode(byte[] bytes) {
        T value;
        try {
            value = reader.readValue(bytes);
        } catch (IOException | NullPointerException e) {
            throw new IllegalArgumentException("Cannot decode " + what + " from JSON: " + Failures.messageOf(e), e);
        }
        if (value == null) {
            throw new IllegalArgumentException(
                    "Cannot decode " + what + " from JSON: the document is a JSON null, but a value is required.");
        }
        return value;
    }
}
