package dev.pando.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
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
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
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

    /** The types that Jackson 2 rejects without a module. Writing one would halt a member that has Jackson 2. */
    private static final List<Class<?>> UNSUPPORTED = List.of(
            Duration.class,
            Instant.class,
            LocalDate.class,
            LocalDateTime.class,
            LocalTime.class,
            MonthDay.class,
            OffsetDateTime.class,
            OffsetTime.class,
            Period.class,
            Year.class,
            YearMonth.class,
            ZonedDateTime.class,
            ZoneId.class,
            ZoneOffset.class,
            Optional.class,
            OptionalDouble.class,
            OptionalInt.class,
            OptionalLong.class);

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
        UNSUPPORTED.forEach(type -> reject(module, type));
        return module;
    }

    private static <T> void reject(SimpleModule module, Class<T> type) {
        String message = "The default mapper does not support " + type.getName() + ", because Jackson 2 could not read"
                + " it. Pass your own mapper to Jackson3Codec.of.";
        module.addSerializer(type, new ValueSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator generator, SerializationContext context) {
                throw DatabindException.from(generator, message);
            }
        });
        module.addDeserializer(type, new ValueDeserializer<T>() {
            @Override
            public T deserialize(JsonParser parser, DeserializationContext context) {
                throw DatabindException.from(parser, message);
            }
        });
        module.addKeyDeserializer(type, new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                throw DatabindException.from(context, message);
            }
        });
    }
}
