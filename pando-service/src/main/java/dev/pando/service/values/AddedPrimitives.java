package dev.pando.service.values;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.ClassUtil;

/**
 * Makes a mapper reject an explicit null for a primitive field, but read an absent field as 0 or false. Data that was
 * written before the field was added lacks it. Jackson has only one setting for both cases.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class AddedPrimitives extends BeanDeserializerModifier {
    private AddedPrimitives() {}

    static void rejectNulls(ObjectMapper mapper) {
        if (!mapper.isEnabled(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)) {
            mapper.enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
            mapper.registerModule(
                    new SimpleModule("pando-added-primitives").setDeserializerModifier(new AddedPrimitives()));
        }
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
        Class<?> type = usual.handledType(); // the description of Integer is that of int
        boolean isChanged = type != null && type.isPrimitive() && type != void.class && !Types.isOfApplication(usual);
        return isChanged ? new ZeroIfAbsent(usual, ClassUtil.defaultValue(type)) : usual;
    }

    private static final class ZeroIfAbsent extends DelegatingDeserializer {
        private final Object zero;

        ZeroIfAbsent(JsonDeserializer<?> usual, Object zero) {
            super(usual);
            this.zero = zero;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new ZeroIfAbsent(usual, zero);
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return zero;
        }
    }
}
