package dev.pando.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.time.Month;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * Configures Jackson 3 to read and write the same JSON as the default mapper of {@link Jackson2Codec}. Stored logs, and
 * clusters whose members have different Jackson lines, depend on that. Jackson's own compatibility settings cover
 * property order, nulls for primitives, dates and enums; this class adds the rest.
 */
final class Jackson3Defaults {
    /** Jackson 2's limits. */
    private static final int MAX_NESTING_DEPTH = 1_000;

    private static final int MAX_STRING_CHARS = 20_000_000;

    static final ObjectMapper MAPPER = JsonMapper.builder(factory())
            .configureForJackson2()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(MapperFeature.ALLOW_VOID_VALUED_PROPERTIES)
            .accessorNaming(new Jackson2Naming())
            .changeDefaultVisibility(visibility ->
                    visibility.withCreatorVisibility(Visibility.ANY).withScalarConstructorVisibility(Visibility.ANY))
            .addModule(jdkTypes())
            .build();

    private Jackson3Defaults() {}

    private static JsonFactory factory() {
        return JsonFactory.builderWithJackson2Defaults()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_NESTING_DEPTH)
                        .maxStringLength(MAX_STRING_CHARS)
                        .build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(MAX_NESTING_DEPTH)
                        .build())
                .build();
    }

    private static SimpleModule jdkTypes() {
        SimpleModule module = new SimpleModule("pando-jackson2-types")
                .addSerializer(Locale.class, ToStringSerializer.instance) // Jackson 3 writes a language tag
                .addSerializer(Month.class, ToStringSerializer.instance); // Jackson 3 writes a number
        TimeText.ALL.forEach(time -> add(module, time));
        return module;
    }

    private static <T> void add(SimpleModule module, TimeText<T> time) {
        module.addSerializer(time.type(), ToStringSerializer.instance);
        module.addDeserializer(time.type(), new StdScalarDeserializer<T>(time.type()) {
            @Override
            public T deserialize(JsonParser parser, DeserializationContext context) {
                if (!parser.hasToken(JsonToken.VALUE_STRING)) {
                    throw DatabindException.from(parser, time.notText());
                }
                return time.parse(parser.getString());
            }
        });
        module.addKeySerializer(time.type(), new ValueSerializer<T>() {
            @Override
            public void serialize(T key, JsonGenerator generator, SerializationContext context) {
                generator.writeName(key.toString());
            }
        });
        module.addKeyDeserializer(time.type(), new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return time.parse(key);
            }
        });
    }
}
