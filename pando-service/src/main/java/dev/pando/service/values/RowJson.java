package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the values of a table as JSON. It stores a value exactly or fails, and keeps the fields that only
 * another release knows. Thread-safe.
 */
public final class RowJson<V> {
    /** Holds the unknown fields while this thread decodes. An attribute would cost a reader for each row. */
    private static final ThreadLocal<@Nullable List<Field>> UNKNOWN = new ThreadLocal<>();

    /**
     * How many values are read back and compared even if their type is one of the {@link CertainTypes}. Such a type may
     * still have a constructor that changes its arguments, and only a comparison shows that.
     */
    private static final int TRIED_VALUES = 16;

    private final Class<V> type;
    private final RowMappers mappers;
    private final JsonType usual;
    private final JsonType full;
    private final ObjectReader reader;

    /** See {@link #decodeMessage}. Null until it is first needed. */
    private volatile @Nullable ObjectReader messageReader;

    /** See {@link #requiring}. */
    private final Set<Field> required;

    private final ValueComparison comparison;
    private final DecodedSize decodedSize;

    /** Whether the mapper is the default one, and the type is one of the {@link CertainTypes}. */
    private final boolean isCertain;

    private final AtomicInteger triedValues = new AtomicInteger();

    /** A field in the JSON of an object, and the class to which that object was decoded. */
    public record Field(Class<?> owner, String name) {}

    /** @param unknownFields has each occurrence of a field that the value's classes lack, at any depth */
    public record Decoded<V>(V value, List<Field> unknownFields) {}

    /** @throws IllegalArgumentException if the mapper cannot write or read a part of the type */
    public RowJson(Class<V> type, ObjectMapper mapper) {
        JavaType declared = mapper.constructType(type);
        this.type = type;
        this.isCertain = JsonType.isDefault(mapper) && CertainTypes.includes(declared);
        this.mappers = RowMappers.of(declared, mapper, isCertain);
        this.usual = JsonType.ofRequest(declared, mappers.usual());
        this.full = JsonType.ofRequest(declared, mappers.full());
        this.comparison = new ValueComparison(mappers.full());
        this.reader = readerOf(type, mappers.full());
        this.required = Set.of();
        this.decodedSize = DecodedSize.of(declared);
    }

    private RowJson(RowJson<V> base, Set<Field> required) {
        this.type = base.type;
        this.isCertain = base.isCertain;
        this.mappers = base.mappers;
        this.usual = base.usual;
        this.full = base.full;
        this.comparison = base.comparison;
        Module checking = NullablePrimitives.moduleFor(required, mappers.usual().getDeserializationConfig());
        this.reader = readerOf(type, mappers.full().copy().registerModule(checking));
        this.required = required;
        this.decodedSize = base.decodedSize;
    }

    private static ObjectReader readerOf(Class<?> type, ObjectMapper mapper) {
        return mapper.readerFor(type)
                .withHandler(new UnknownFieldHandler())
                .with(DeserializationFeature.FAIL_ON_INVALID_SUBTYPE)
                .without(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
                .without(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
                .without(DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES);
    }

    /** Returns a copy that rejects a row without one of these primitive fields, instead of reading 0 or false. */
    public RowJson<V> requiring(Set<Field> fields) {
        return fields.equals(required) ? this : new RowJson<>(this, fields);
    }

    public DecodedSize decodedSize() {
        return decodedSize;
    }

    public RowLayout layout() {
        return new ShapeFinder(mappers.usual()).layoutOf(mappers.usual().constructType(type));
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

    /** @throws IllegalArgumentException unless the value would be read back exactly */
    public byte[] encode(V value) {
        return encode(value, MeteredOutput.UNLIMITED);
    }

    /** @param limit receives the size of a large value while it is encoded, and throws if that is too much */
    public byte[] encode(V value, LongConsumer limit) {
        byte[] encoded = usual.encode(value, limit);
        if (isCertain && triedValues.get() >= TRIED_VALUES && Reconstruction.succeeds(value)) {
            return encoded;
        }
        ValueComparison.Difference difference = comparison.find(value, readBack(encoded));
        if (difference != null) {
            encoded = full.encode(value, limit);
            difference = comparison.find(value, readBack(encoded));
        }
        if (difference != null) {
            throw new IllegalArgumentException(
                    "Cannot store this " + type.getSimpleName() + " exactly. " + difference.describe());
        }
        triedValues.updateAndGet(count -> Math.min(count + 1, TRIED_VALUES));
        return encoded;
    }

    private V readBack(byte[] encoded) {
        try {
            return decode(encoded).value;
        } catch (UndecodableException e) {
            throw new IllegalArgumentException(
                    "Cannot store this " + type.getSimpleName() + ", because it could not be read back. " + e.reason(),
                    e);
        }
    }

    /** Returns a value as a read will return it. The application's own form of a field may leave out a part. */
    public V asStored(V value, byte[] encoded) {
        return isCertain ? value : decode(encoded).value;
    }

    /** Returns the names of a value's unknown fields that are neither computed nor declared as removed. */
    public Set<String> unexplainedFieldsOf(Decoded<V> decoded) {
        if (decoded.unknownFields.isEmpty()) {
            return Set.of();
        }
        Set<String> names = namesOf(difference(decoded.unknownFields, unknownFieldsOf(encodeKnown(decoded.value))));
        names.removeAll(mappers.removedNames());
        return names;
    }

    /** Encodes a stored value again. Release 0.6 may have stored one that is not exact. */
    public byte[] encodeKnown(V value) {
        try {
            return encode(value);
        } catch (IllegalArgumentException e) {
            return usual.encode(value);
        }
    }

    /** @throws UndecodableException if this release cannot decode the value */
    public Decoded<V> decode(byte[] encoded) {
        return decode(reader, encoded);
    }

    /**
     * Decodes a value that has no recorded shape.
     *
     * @throws IllegalArgumentException if this release cannot decode it, or see {@link MissingPrimitives}
     */
    public Decoded<V> decodeMessage(byte[] encoded) {
        return MissingPrimitives.decode(
                encoded, json -> decode(messageReader(), json), decoded -> encodeKnown(decoded.value));
    }

    private ObjectReader messageReader() {
        ObjectReader known = messageReader;
        if (known == null) {
            Module checking = MissingPrimitives.moduleFor(mappers.usual().getDeserializationConfig());
            known = readerOf(type, mappers.full().copy().registerModule(checking));
            messageReader = known;
        }
        return known;
    }

    private Decoded<V> decode(ObjectReader chosen, byte[] encoded) {
        List<Field> outer = UNKNOWN.get();
        UNKNOWN.set(null);
        try (JsonParser in = new ExactNumbers(chosen.createParser(encoded))) {
            V value = required.isEmpty() ? chosen.readValue(in) : readRequired(in);
            if (value == null) {
                throw new IOException("It decodes to null.");
            }
            List<Field> fields = UNKNOWN.get();
            return new Decoded<>(value, fields == null ? List.of() : fields);
        } catch (IOException e) {
            throw new UndecodableException(type, e);
        } finally {
            UNKNOWN.set(outer);
        }
    }

    private @Nullable V readRequired(JsonParser in) throws IOException {
        try (UnsetFields unset = UnsetFields.begin()) {
            V value = reader.readValue(in);
            UnsetFields.Pending missing = unset.first();
            if (missing != null) {
                throw new UndecodableException(type, missing);
            }
            return value;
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
        byte[] known = encodeKnown(decoded.value);
        List<Field> foreign = difference(decoded.unknownFields, unknownFieldsOf(known));
        // A removed field is dropped only if it has no certain place, and one of the row itself is the last to go.
        List<Field> required = foreign.stream()
                .filter(field -> !mappers.removedNames().contains(field.name))
                .toList();
        List<Field> outermost = foreign.stream()
                .filter(field -> field.owner == decoded.value.getClass()
                        || !mappers.removedNames().contains(field.name))
                .toList();
        for (List<Field> wanted : List.of(foreign, outermost)) {
            try {
                return keep(wanted, stored, known, written);
            } catch (IllegalArgumentException e) {
                if (wanted.size() == required.size()) {
                    throw e;
                }
            }
        }
        return keep(required, stored, known, written);
    }

    private byte[] keep(List<Field> foreign, byte[] stored, byte[] known, byte[] written) {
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
