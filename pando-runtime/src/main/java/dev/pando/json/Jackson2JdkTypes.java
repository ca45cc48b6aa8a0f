package dev.pando.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson 2 handle {@code java.time} and the optional types. Jackson's modules for them are never looked up, so
 * the JSON does not depend on a member's class path. Times are {@link TimeText}. An optional is its value or null, as in
 * Jackson 3.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class Jackson2JdkTypes extends SimpleModule {
    private final boolean handlesOptional;

    /** @param isWanted chooses the classes that this module handles */
    Jackson2JdkTypes(Predicate<Class<?>> isWanted) {
        super("pando-jdk-types");
        for (TimeText<?> time : TimeText.ALL) {
            if (isWanted.test(time.type())) {
                add(time);
            }
        }
        handlesOptional = isWanted.test(Optional.class);
        if (isWanted.test(OptionalInt.class)) {
            add(OptionalInt.empty(), Integer.class, OptionalInt::of, OptionalInt::getAsInt);
        }
        if (isWanted.test(OptionalLong.class)) {
            add(OptionalLong.empty(), Long.class, OptionalLong::of, OptionalLong::getAsLong);
        }
        if (isWanted.test(OptionalDouble.class)) {
            add(OptionalDouble.empty(), Double.class, OptionalDouble::of, OptionalDouble::getAsDouble);
        }
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        if (handlesOptional) {
            Jackson2Optional.addTo(context);
        }
    }

    /** Jackson already writes a map key as its {@code toString}. */
    private <T> void add(TimeText<T> time) {
        addSerializer(time.type(), ToStringSerializer.instance);
        addDeserializer(time.type(), new StdScalarDeserializer<T>(time.type()) {
            @Override
            public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                if (!parser.hasToken(JsonToken.VALUE_STRING)) {
                    throw JsonMappingException.from(parser, time.notText());
                }
                return time.parse(parser.getText());
            }
        });
        addKeyDeserializer(time.type(), new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return time.parse(key);
            }
        });
    }

    private <O, N extends Number> void add(O empty, Class<N> number, Function<N, O> wrap, Function<O, N> unwrap) {
        @SuppressWarnings("unchecked") // the optional classes are final
        Class<O> type = (Class<O>) empty.getClass();
        addSerializer(type, new StdScalarSerializer<O>(type) {
            @Override
            public void serialize(O value, JsonGenerator generator, SerializerProvider provider) throws IOException {
                provider.defaultSerializeValue(empty.equals(value) ? null : unwrap.apply(value), generator);
            }

            @Override
            public boolean isEmpty(SerializerProvider provider, @Nullable O value) {
                return value == null || empty.equals(value);
            }
        });
        addDeserializer(type, new StdScalarDeserializer<O>(type) {
            @Override
            public O deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                N value = context.readValue(parser, number);
                return value == null ? empty : wrap.apply(value);
            }

            @Override
            public O getNullValue(DeserializationContext context) {
                return empty;
            }
        });
    }
}
