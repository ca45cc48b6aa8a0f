package dev.pando.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.pando.Codec;
import dev.pando.internal.evolution.ResultFormat;
import java.io.IOException;
import java.lang.reflect.Type;

/** Implements {@link JsonCodec} with Jackson 2. Loaded only if the application has Jackson 2. Thread-safe. */
final class Jackson2Codec<T> implements Codec<T> {
    /** Defines the default JSON format, which {@link Jackson3Defaults} reproduces. */
    private static final ObjectMapper DEFAULT = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .registerModule(new Jackson2JdkTypes(type -> true));

    private final String typeName;
    private final String advice;
    private final ObjectWriter writer;
    private final ObjectReader reader;

    @SuppressWarnings("ReferenceEquality")
    private Jackson2Codec(ObjectMapper mapper, Type declared) {
        boolean isDefault = mapper == DEFAULT;
        ObjectMapper extended = isDefault ? mapper : withJdkTypes(mapper, declared);
        TypeSurvey<JavaType> survey = survey(extended, declared);
        survey.check();
        ObjectMapper complete = Jackson2Additions.addTo(extended, survey);
        JavaType type = complete.constructType(declared);
        this.typeName = type.toCanonical();
        this.advice = survey.advice();
        this.writer = complete.writerFor(type);
        this.reader = complete.readerFor(type);
        ResultFormat.registerJson(this, Jackson2Marker.encoder(writer, typeName));
    }

    private static TypeSurvey<JavaType> survey(ObjectMapper mapper, Type type) {
        return new TypeSurvey<>(new Jackson2Inspector(mapper), mapper.constructType(type));
    }

    /** Returns the application's mapper if it handles the type, or else a copy with the JDK's types that it lacks. */
    private static ObjectMapper withJdkTypes(ObjectMapper mapper, Type type) {
        if (!survey(mapper, type).hasProblems()) {
            return mapper;
        }
        try {
            return mapper.copy().registerModule(new Jackson2JdkTypes(new Jackson2Inspector(mapper)::lacks));
        } catch (IllegalStateException | LinkageError e) { // a subclass without copy(), or a Jackson older than 2.12
            return mapper;
        }
    }

    static ObjectMapper mapperFor(Type type, ObjectMapper mapper) {
        ObjectMapper extended = withJdkTypes(mapper, type);
        TypeSurvey<JavaType> survey = survey(extended, type);
        survey.requireNoProblems();
        return Jackson2Additions.addTo(extended, survey);
    }

    static <T> Codec<T> withDefaults(Class<T> type) {
        return of(DEFAULT, type);
    }

    static <T> Codec<T> of(ObjectMapper mapper, Type type) {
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
        T value;
        try {
            value = reader.readValue(bytes);
        } catch (IOException | IllegalArgumentException | NullPointerException e) {
            throw JsonFailures.decoding(typeName, e, advice);
        }
        return JsonFailures.requireValue(typeName, value);
    }
}
