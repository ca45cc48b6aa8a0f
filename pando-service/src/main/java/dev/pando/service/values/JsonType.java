package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import dev.pando.json.JsonCodec;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the values of one declared type as JSON. Thread-safe.
 *
 * <p>Reading a request fails on an unknown field. A member of an older release that ignored a new component would apply
 * another command than the other members.
 */
public final class JsonType {
    private static final String OWN_MODULE = "pando-ordered-sets";

    private final JavaType type;
    private final String name;
    private final ObjectMapper complete;
    private final ObjectWriter writer;
    private final ObjectReader reader;
    private final ObjectReader reorderingReader;
    private final boolean isImmutable;
    private final DateTimeSeconds times = new DateTimeSeconds(schemas -> schemas.of(this));

    private JsonType(JavaType declared, ObjectMapper complete, boolean isRequest) {
        this.complete = complete;
        this.type = complete.constructType(PlainTypes.of(declared));
        ObjectReader partial = complete.readerFor(type).without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        this.name = type.toCanonical();
        this.writer = complete.writerFor(type).without(SerializationFeature.FLUSH_AFTER_WRITE_VALUE);
        this.reader = isRequest
                ? partial.with(
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                : partial.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
        this.reorderingReader = reader.withAttribute(ExactDecoding.MAY_REORDER, true);
        this.isImmutable = Types.isImmutable(type);
    }

    /**
     * Returns the default mapper. It writes fields and not getters, so a derived value such as {@code isEmpty()} stays
     * out of the log. It keeps the order of a set, so that all members iterate over a command's set alike.
     */
    public static ObjectMapper newMapper() {
        return new ObjectMapper(newFactory())
                .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
                .setVisibility(PropertyAccessor.GETTER, JsonAutoDetect.Visibility.NONE)
                .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
                .setVisibility(PropertyAccessor.SETTER, JsonAutoDetect.Visibility.NONE)
                .registerModule(new SimpleModule(OWN_MODULE).addAbstractTypeMapping(Set.class, LinkedHashSet.class));
    }

    /** Returns whether a mapper comes from {@link #newMapper}, and not from the application. */
    static boolean isDefault(ObjectMapper mapper) {
        return mapper.getRegisteredModuleIds().contains(OWN_MODULE);
    }

    /** Returns a factory that can read every string and number that it writes, and leaves streams open. */
    public static JsonFactory newFactory() {
        StreamReadConstraints.Builder unlimited = StreamReadConstraints.builder()
                .maxStringLength(Integer.MAX_VALUE)
                .maxNumberLength(Integer.MAX_VALUE);
        try {
            unlimited.maxNameLength(Integer.MAX_VALUE); // the keys of a map are names
        } catch (NoSuchMethodError e) {
            // Jackson 2.15 has no such limit.
        }
        return JsonFactory.builder()
                .streamReadConstraints(unlimited.build())
                .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW) // it would fail on only some members
                .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .build();
    }

    /**
     * Returns a type that ignores the properties of other releases.
     *
     * @throws IllegalArgumentException if the mapper cannot write or read a part of the type
     */
    public static JsonType of(JavaType type, ObjectMapper mapper) {
        return new JsonType(type, lenient(type, mapper), /* isRequest= */ false);
    }

    /** Like {@link #of}, but rejects a null for a primitive, which a member with another release may send. */
    public static JsonType ofResult(JavaType type, ObjectMapper mapper) {
        ObjectMapper own = lenient(type, mapper).copy();
        AddedPrimitives.rejectNulls(own);
        return new JsonType(type, own, /* isRequest= */ false);
    }

    private static ObjectMapper lenient(JavaType type, ObjectMapper mapper) {
        return EmptyOptionals.mapperFor(type, ExactTrees.mapperFor(type, exact(type, mapper)));
    }

    /** Ignoring a part of a request would change its effect, so an unknown property is an error. */
    static JsonType ofRequest(JavaType type, ObjectMapper complete) {
        return new JsonType(type, complete, /* isRequest= */ true);
    }

    /** Returns a mapper with what the given one lacks for a type, such as times and sealed types. */
    static ObjectMapper complete(JavaType type, ObjectMapper mapper) {
        return JsonCodec.mapperFor(PlainTypes.of(type), mapper);
    }

    /** Returns a complete mapper that decodes a type's values as they were before they were encoded. */
    static ObjectMapper exact(JavaType type, ObjectMapper mapper) {
        return exact(type, mapper, FieldEncoding.Added.EXPOSED);
    }

    static ObjectMapper exact(JavaType type, ObjectMapper mapper, FieldEncoding.Added fields) {
        ObjectMapper original = complete(type, mapper);
        if (Types.isScalar(type.getRawClass())) {
            return original;
        }
        ObjectMapper ofFields = keepingOrder(mapper)
                .registerModule(new FieldEncoding(original.constructType(PlainTypes.of(type)), original, fields));
        return complete(type, ofFields).copy().registerModule(new ExactDecoding());
    }

    /** Returns a copy of a mapper that writes each map in the map's own order. */
    static ObjectMapper keepingOrder(ObjectMapper mapper) {
        return mapper.copy().disable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
    }

    JavaType type() {
        return type;
    }

    ObjectMapper mapper() {
        return complete;
    }

    /** Returns a reader that gives a sorted collection its natural order, whatever order the JSON has. */
    ObjectReader reorderingReader() {
        return reorderingReader;
    }

    public DateTimeSeconds times() {
        return times;
    }

    public boolean isVoid() {
        return type.hasRawClass(Void.class);
    }

    public byte[] encode(@Nullable Object value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (IOException e) {
            throw encodingFailed(e);
        }
    }

    /** @param limit see {@link MeteredOutput#collect} */
    byte[] encode(Object value, LongConsumer limit) {
        try {
            return MeteredOutput.collect(out -> writer.writeValue(out, value), limit);
        } catch (IOException e) {
            throw encodingFailed(e);
        }
    }

    IllegalArgumentException encodingFailed(IOException cause) {
        return new IllegalArgumentException("Cannot encode " + name + " as JSON: " + cause.getMessage(), cause);
    }

    public @Nullable Object decode(byte[] json) {
        return decode(reader, json);
    }

    /** Like {@link #decode}, but gives a sorted collection its natural order, whatever order the JSON has. */
    @Nullable Object decodeInAnyOrder(byte[] json) {
        return decode(reorderingReader, json);
    }

    /** @throws IllegalArgumentException if decoding would change the order of a sorted collection */
    void requireOrderIsKept(byte[] json) {
        try {
            reader.readValue(json);
        } catch (ExactDecoding.LostOrderException e) {
            throw encodingFailed(e);
        } catch (IOException e) {
            // The member that decodes the JSON reports any other problem.
        }
    }

    /** Returns whether a method of this class has failed because a sorted collection would lose its order. */
    public static boolean isLostOrder(IllegalArgumentException failure) {
        return failure.getCause() instanceof ExactDecoding.LostOrderException;
    }

    private @Nullable Object decode(ObjectReader chosen, byte[] json) {
        try {
            return chosen.readValue(json);
        } catch (UnrecognizedPropertyException e) {
            throw new IllegalArgumentException(
                    e.getReferringClass().getName() + " has no component '" + e.getPropertyName() + "' on this member."
                            + " If the component is new, upgrade the members. If it was renamed or removed, state the old"
                            + " name with @JsonProperty or @JsonIgnoreProperties.",
                    e);
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot decode " + name + " from JSON: " + e.getMessage(), e);
        }
    }

    /** Returns whether values consist only of scalars in records, which decode whenever they encode. */
    public boolean isImmutable() {
        return isImmutable;
    }

    /** Returns the JSON of a value that could change later, or null if the value can be shared as it is. */
    public byte @Nullable [] freeze(@Nullable Object value) {
        return isImmutable ? null : encode(value);
    }

    /** Returns an equal value that shares nothing mutable with the given one. */
    public @Nullable Object copy(@Nullable Object value) {
        return copy(reader.withAttribute(EmptyOptionals.KEEPS_NULLS, true), value);
    }

    /** Returns a {@link #copy} as a remote caller decodes it, with an empty optional wherever the JSON omits one. */
    public @Nullable Object copyForCaller(Object value) {
        return copy(reader, value);
    }

    private @Nullable Object copy(ObjectReader chosen, @Nullable Object value) {
        if (isImmutable) {
            return value;
        }
        // Jackson cannot parse all text that it writes, and a failure here would halt the service.
        try (TokenBuffer tokens = new TokenBuffer(complete, /* hasNativeIds= */ false)) {
            write(value, tokens);
            return chosen.readValue(tokens.asParser());
        } catch (IOException e) {
            throw encodingFailed(e);
        }
    }

    /** Writes a value as a part of a document. */
    public void write(@Nullable Object value, JsonGenerator out) throws IOException {
        writer.writeValue(out, value);
    }

    /** Reads the value that starts at the current token of a document. */
    public @Nullable Object read(JsonParser in) throws IOException {
        return reader.readValue(in);
    }
}
