package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes and reads the values of a table as JSON, and keeps the fields that only another release knows. Thread-safe. */
public final class RowJson<V> {
    /** Holds the unknown names while this thread decodes. An attribute would cost a reader for each row. */
    private static final ThreadLocal<@Nullable List<String>> UNKNOWN = new ThreadLocal<>();

    private final Class<V> type;
    private final JsonType json;
    private final ObjectReader reader;

    /** Whether every value that can be encoded can also be decoded. */
    private final boolean isPlainData;

    /** @param unknownNames has a name for each occurrence of a field that the value's classes lack, at any depth */
    public record Decoded<V>(V value, List<String> unknownNames) {}

    /** @throws IllegalArgumentException if the mapper cannot write or read a part of the type */
    public RowJson(Class<V> type, ObjectMapper mapper) {
        JavaType declared = mapper.constructType(type);
        ObjectMapper own = RequestJson.omittingAbsentComponents(declared, mapper)
                .disable(SerializationFeature.INDENT_OUTPUT)
                .registerModule(new NeverIgnoring());
        writeNullsOfKotlinRecords(declared, own);
        ObjectMapper exact = JsonType.exact(declared, own);
        this.type = type;
        this.json = JsonType.ofRequest(declared, exact);
        this.reader = exact.readerFor(type)
                .withHandler(new UnknownFieldHandler())
                .with(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                .without(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
                .without(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
                .without(DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES);
        this.isPlainData = Types.isPlainData(declared);
    }

    /** Kotlin reads an omitted property as its default value, so a {@code @JvmRecord} must not omit a null. */
    private static void writeNullsOfKotlinRecords(JavaType declared, ObjectMapper mapper) {
        JsonInclude.Value always = JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS);
        for (Class<?> part : Types.partsOf(declared)) {
            if (part.isRecord() && isOfKotlin(part)) {
                mapper.configOverride(part).setInclude(always);
            }
        }
    }

    private static boolean isOfKotlin(Class<?> type) {
        return Stream.of(type.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
    }

    private static final class UnknownFieldHandler extends DeserializationProblemHandler {
        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser in, JsonDeserializer<?> of, Object owner, String name)
                throws IOException {
            List<String> names = UNKNOWN.get();
            if (names == null) {
                names = new ArrayList<>();
                UNKNOWN.set(names);
            }
            names.add(name);
            in.skipChildren();
            return true;
        }
    }

    /** @throws IllegalArgumentException unless the value can be encoded and decoded again */
    public byte[] encode(V value) {
        byte[] encoded = json.encode(value);
        if (!isPlainData) {
            decode(encoded);
        }
        return encoded;
    }

    /** @throws IllegalArgumentException if this release cannot decode the value */
    public Decoded<V> decode(byte[] encoded) {
        List<String> outer = UNKNOWN.get();
        UNKNOWN.set(null);
        try {
            V value = reader.readValue(encoded);
            if (value == null) {
                throw new IOException("It decodes to null.");
            }
            List<String> names = UNKNOWN.get();
            return new Decoded<>(value, names == null ? List.of() : names);
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot decode " + type.getName() + " from JSON: " + e.getMessage(), e);
        } finally {
            UNKNOWN.set(outer);
        }
    }

    /**
     * Encodes a value that replaces a stored one, with the stored one's unknown fields.
     *
     * @param decoded the result of {@link #decode} for the stored value, which the application has not changed
     * @throws IllegalArgumentException if an unknown field has no certain place in the new value
     */
    public byte[] overwrite(byte[] stored, Decoded<V> decoded, V value) {
        if (decoded.unknownNames.isEmpty()) {
            return encode(value);
        }
        return UnknownFields.carryOver(stored, json.encode(decoded.value), encode(value), decoded.unknownNames);
    }
}
