package dev.pando.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.pando.Codec;
import dev.pando.internal.evolution.ResultFormat;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Implements {@link JsonCodec} with Jackson 2. Loaded only if the application has Jackson 2. Thread-safe. */
final class Jackson2Codec<T> implements Codec<T> {
    /** Defines the default JSON format, which {@link Jackson3Defaults} reproduces. */
    private static final ObjectMapper DEFAULT =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private final String typeName;
    private final ObjectWriter writer;
    private final ObjectReader reader;

    private Jackson2Codec(ObjectMapper mapper, JavaType type) {
        this.typeName = type.toCanonical();
        this.writer = mapper.writerFor(type);
        this.reader = mapper.readerFor(type);
        String settings = mapper == DEFAULT ? typeName : typeName + describe(mapper);
        ResultFormat.registerJson(this, type.getRawClass(), ResultFormat.Kind.JACKSON_2, mapper == DEFAULT, settings);
    }

    private static String describe(ObjectMapper mapper) {
        SerializationConfig config = mapper.getSerializationConfig();
        Object naming = config.getPropertyNamingStrategy();
        List<Object> settings = List.of(
                Stream.of(SerializationFeature.values())
                        .filter(config::isEnabled)
                        .toList(),
                Stream.of(MapperFeature.values()).filter(config::isEnabled).toList(),
                String.valueOf(config.getDefaultPropertyInclusion()),
                naming == null ? "" : naming.getClass().getName(),
                mapper.mixInCount(),
                mapper.getRegisteredModuleIds().size());
        return settings.toString();
    }

    static <T> Codec<T> withDefaults(Class<T> type) {
        return of(DEFAULT, DEFAULT.constructType(type));
    }

    static <T> Codec<T> of(ObjectMapper mapper, JavaType type) {
        return new Jackson2Codec<>(mapper, type);
    }

    @Override
    public byte[] encode(T value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw JsonFailures.encoding(typeName, e);
        }
    }

    @Override
    public T decode(byte[] bytes) {
        try {
            return JsonFailures.requireValue(typeName, reader.<T>readValue(bytes));
        } catch (IOException | NullPointerException e) {
            throw JsonFailures.decoding(typeName, e);
        }
    }
}
