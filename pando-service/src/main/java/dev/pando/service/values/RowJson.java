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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the values of a table as JSON, and keeps the fields that only another release knows. Thread-safe.
 */
public final class RowJson<V> {
    /** Holds the unknown fields while this thread decodes. An attribute would cost a reader for each row. */
    private static final ThreadLocal<@Nullable List<Field>> UNKNOWN = new ThreadLocal<>();

    private final Class<V> type;
    private final JsonType json;
    private final ObjectReader reader;
    private final DecodedSize decodedSize;

    /** Whether every value that can be encoded can also be decoded. */
    private final boolean isPlainData;

    /** A field in the JSON of an object, and the class to which that object was decoded. */
    public record Field(Class<?> owner, String name) {}

    /** @param unknownFields has each occurrence of a field that the value's classes lack, at any depth */
    public record Decoded<V>(V value, List<Field> unknownFields) {}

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
        this.decodedSize = DecodedSize.of(declared);
    }

    public DecodedSize decodedSize() {
        return decodedSize;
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
            List<Field> fields = UNKNOWN.get();
            if (fields == null) {
                fields = new ArrayList<>();
                UNKNOWN.set(fields);
            }
            fields.add(new Field(owner instanceof Class<?> unbuilt ? unbuilt : owner.getClass(), name));
            in.skipChildren();
            return true;
        }
    }

    /** @throws IllegalArgumentException unless the value can be encoded and decoded again */
    public byte[] encode(V value) {
        return encode(value, MeteredOutput.UNLIMITED);
    }

    /** @param limit receives the size of a large value while it is encoded, and throws if that is too much */
    public byte[] encode(V value, LongConsumer limit) {
        byte[] encoded = json.encode(value, limit);
        if (!isPlainData) {
            requireNoLostFields(decode(encoded));
        }
        return encoded;
    }

    /** Jackson writes the fields of a subclass, but reads the declared class. */
    private void requireNoLostFields(Decoded<V> decoded) {
        if (decoded.unknownFields.isEmpty()) {
            return;
        }
        List<Field> lost = difference(decoded.unknownFields, unknownFieldsOf(json.encode(decoded.value)));
        if (!lost.isEmpty()) {
            throw new IllegalArgumentException("The " + type.getName() + " would lose its fields " + namesOf(lost)
                    + " when it is read. If it holds a subclass of a declared class, make that class sealed.");
        }
    }

    /** @throws IllegalArgumentException if this release cannot decode the value */
    public Decoded<V> decode(byte[] encoded) {
        List<Field> outer = UNKNOWN.get();
        UNKNOWN.set(null);
        try {
            V value = reader.readValue(encoded);
            if (value == null) {
                throw new IOException("It decodes to null.");
            }
            List<Field> fields = UNKNOWN.get();
            return new Decoded<>(value, fields == null ? List.of() : fields);
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot decode " + type.getName() + " from JSON: " + e.getMessage(), e);
        } finally {
            UNKNOWN.set(outer);
        }
    }

    /**
     * Adds a stored value's unknown fields to the encoded value that replaces it.
     *
     * @param decoded the result of {@link #decode} for the stored value, which the application has not changed
     * @throws IllegalArgumentException if an unknown field has no certain place in the new value
     */
    public byte[] overwrite(byte[] stored, Decoded<V> decoded, byte[] written) {
        if (decoded.unknownFields.isEmpty()) {
            return written;
        }
        byte[] known = json.encode(decoded.value);
        List<Field> foreign = difference(decoded.unknownFields, unknownFieldsOf(known));
        if (foreign.isEmpty()) {
            return written;
        }
        UnknownFields fields = new UnknownFields(namesOf(foreign));
        byte[] result = fields.carryOver(stored, known, written, foreign.size());
        if (!areStillUnknown(foreign, fields.copiedCount(), written, result)) {
            throw fields.cannotKeep("they would get another meaning, as in another case of a sealed type");
        }
        return result;
    }

    /** Returns whether each copied field is an unknown field of the same class as in the stored value. */
    private boolean areStillUnknown(List<Field> foreign, int copiedCount, byte[] written, byte[] result) {
        List<Field> kept;
        try {
            kept = difference(unknownFieldsOf(result), unknownFieldsOf(written));
        } catch (IllegalArgumentException e) { // a copied field is known at its new place, and does not fit there
            return false;
        }
        return kept.size() == copiedCount && difference(kept, foreign).isEmpty();
    }

    /** Even this release's own JSON has unknown fields if a class writes a computed property. */
    private List<Field> unknownFieldsOf(byte[] encoded) {
        return decode(encoded).unknownFields;
    }

    /** Removes one occurrence of a field for each of its occurrences in the second list. */
    private static List<Field> difference(List<Field> fields, List<Field> removed) {
        Map<Field, Integer> counts = new HashMap<>();
        removed.forEach(field -> counts.merge(field, 1, Integer::sum));
        List<Field> rest = new ArrayList<>();
        for (Field field : fields) {
            int count = counts.merge(field, -1, Integer::sum);
            if (count < 0) {
                rest.add(field);
            }
        }
        return rest;
    }

    private static Set<String> namesOf(List<Field> fields) {
        return new TreeSet<>(fields.stream().map(Field::name).toList());
    }
}
