package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.util.List;

/** Sets an optional field of a non-record class to empty if the JSON lacks it. Jackson would leave it null. */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class EmptyOptionals extends DelegatingDeserializer {
    /** The attribute of a reader that leaves such a field null, so that all releases compute the same outcome. */
    static final String KEEPS_NULLS = "pando-keeps-nulls";

    private final List<Property> optionals;

    private EmptyOptionals(JsonDeserializer<?> usual, List<Property> optionals) {
        super(usual);
        this.optionals = optionals;
    }

    /** Returns a mapper that fills the optional fields anywhere in a type, or {@code mapper} if it can have none. */
    static ObjectMapper mapperFor(JavaType type, ObjectMapper mapper) {
        if (Types.partsWithFieldsOf(type).stream()
                .allMatch(part -> optionalsOf(part).isEmpty() && !Types.isOpen(part))) {
            return mapper;
        }
        BeanDeserializerModifier wrapping = new BeanDeserializerModifier() {
            @Override
            public JsonDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
                return Types.isOfApplication(usual) ? usual : readerOf(bean.getBeanClass(), usual);
            }
        };
        return mapper.copy()
                .registerModule(new SimpleModule("pando-empty-optionals").setDeserializerModifier(wrapping));
    }

    static JsonDeserializer<?> readerOf(Class<?> type, JsonDeserializer<?> usual) {
        List<Property> optionals = optionalsOf(type);
        return optionals.isEmpty() ? usual : new EmptyOptionals(usual, optionals);
    }

    private static List<Property> optionalsOf(Class<?> type) {
        if (type.isRecord()) {
            return List.of();
        }
        return Property.readableOf(type).stream()
                .filter(field -> Types.isOptional(field.field().getType()))
                .toList();
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
        return new EmptyOptionals(usual, optionals);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Jackson returns the same deserializer if it cannot unwrap
    public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer renaming) {
        JsonDeserializer<?> unwrapping = getDelegatee().unwrappingDeserializer(renaming);
        return unwrapping == getDelegatee() ? this : new EmptyOptionals(unwrapping, optionals);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        Object value = super.deserialize(in, context);
        if (context.getAttribute(KEEPS_NULLS) != null) {
            return value;
        }
        for (Property field : optionals) {
            if (field.field().getDeclaringClass().isInstance(value) && field.read(value) == null) {
                field.write(value, field.absentValue());
            }
        }
        return value;
    }
}
