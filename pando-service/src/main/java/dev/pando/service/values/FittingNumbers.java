package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes a mapper reject a scalar in a request if decoding would silently change it: 200 for a byte, 1e39 for a float, 2
 * for a boolean, the text NaN for a number, or an empty text that would become null. A fraction is still rounded to the
 * nearest float or double, because that is what those types mean.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class FittingNumbers extends BeanDeserializerModifier {
    private static final Pattern DECIMAL = Pattern.compile("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][+-]?[0-9]+)?");
    private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");
    private static final Pattern NOT_ZERO = Pattern.compile("[+-]?[0.]*[1-9].*");

    static final class MisfitException extends JsonMappingException {
        MisfitException(@Nullable JsonParser in, String problem) {
            super(in, problem);
        }
    }

    /** Leaves out {@code byte[]}, whose elements are commonly written from 0 to 255. */
    static Module moduleFor(ObjectMapper mapper) {
        SimpleModule module = new SimpleModule("pando-fitting-numbers").setDeserializerModifier(new FittingNumbers());
        for (Class<?> array : List.of(float[].class, double[].class, boolean[].class)) {
            checkElements(array, mapper, module);
        }
        return module;
    }

    /** Jackson 2.15 passes no array of primitives to a modifier. */
    @SuppressWarnings("unchecked") // the deserializer returns arrays of that class
    private static void checkElements(Class<?> array, ObjectMapper mapper, SimpleModule module) {
        JsonDeserializer<?> usual;
        try {
            usual = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                    .createDummyInstance(mapper.getDeserializationConfig())
                    .findNonContextualValueDeserializer(mapper.constructType(array));
        } catch (JsonMappingException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (!Types.isOfApplication(usual)) {
            module.addDeserializer((Class<Object>) array, new Elements(usual));
        }
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
        Class<?> type = Types.boxed(bean.getBeanClass());
        boolean isScalar =
                (Types.isScalar(type) && type != String.class && !Types.isOptionalNumber(type)) || type == Date.class;
        boolean isChecked = Types.isOfJdk(type) && (isScalar || type == Object.class || type == Number.class);
        return isChecked && !Types.isOfApplication(usual) ? new Checked(usual, isScalar) : usual;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer usual) {
        if (type.hasRawClass(String.class)
                || type.isJavaLangObject()
                || !Types.isScalar(type.getRawClass())
                || Types.isOfApplication(usual)) {
            return usual;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                Object value = usual.deserializeKey(key, context);
                JsonParser in = context.getParser();
                check(key, value, in);
                requireNew(value, in.getParsingContext(), in);
                return value;
            }
        };
    }

    private record Keys(Set<Object> seen) {}

    /** Rejects two texts that decode to one map key, such as 1 and 01. The object's parser context holds the keys. */
    private static void requireNew(Object key, JsonStreamContext object, JsonParser in) throws MisfitException {
        Keys keys = object.getCurrentValue() instanceof Keys known ? known : new Keys(new HashSet<>());
        object.setCurrentValue(keys);
        boolean isNew = keys.seen.add(key);
        if (!isNew) {
            throw new MisfitException(in, "has the key " + key + " twice");
        }
    }

    private static void check(String text, @Nullable Object value, JsonParser in) throws MisfitException {
        boolean isInteger = INTEGER.matcher(text).matches();
        if (value instanceof Boolean && isInteger && !text.equals("0") && !text.equals("1")) {
            throw new MisfitException(in, "must be true or false");
        }
        if (value instanceof Byte small && isInteger && Integer.parseInt(text) != small) {
            throw new MisfitException(in, "is out of range");
        }
        if (value instanceof Float || value instanceof Double) {
            if (!DECIMAL.matcher(text).matches()) {
                throw new MisfitException(in, "must be a number");
            }
            double real = ((Number) value).doubleValue();
            if ((real == 0 || Double.isInfinite(real)) && NOT_ZERO.matcher(text).matches()) {
                throw new MisfitException(in, "is out of range");
            }
            if (isInteger && !ExactNumbers.isSame(text, real, value.toString())) {
                throw new MisfitException(in, "has more digits than its type can hold");
            }
        }
    }

    private static final class Checked extends DelegatingDeserializer {
        private final boolean isScalar;

        Checked(JsonDeserializer<?> usual, boolean isScalar) {
            super(usual);
            this.isScalar = isScalar;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new Checked(usual, isScalar);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            boolean isText = in.hasToken(JsonToken.VALUE_STRING);
            if (!isScalar && !isText) {
                return super.deserialize(in instanceof Untyped ? in : new Untyped(in), context);
            }
            String text = in.getText().strip();
            boolean isUnwrapped = in.isExpectedStartArrayToken(); // a mapper may read [1] as 1
            Object value = super.deserialize(in, context);
            boolean isWanted = context.isEnabled(DeserializationFeature.ACCEPT_EMPTY_STRING_AS_NULL_OBJECT);
            boolean isLostText = isText && value == null && !isWanted;
            if (isLostText || (!isText && value instanceof Character)) {
                throw new MisfitException(in, "must be " + ScalarSchemas.nounOf(handledType()));
            }
            if (!isUnwrapped) {
                check(text, value, in);
            }
            return value;
        }
    }

    /** Rejects lost digits in a field of type {@code Object} or {@code Number}, for which Jackson chooses a double. */
    private static final class Untyped extends JsonParserDelegate {
        Untyped(JsonParser in) {
            super(in);
        }

        @Override
        public Number getNumberValue() throws IOException {
            Number value = super.getNumberValue();
            return value instanceof Double ? getDoubleValue() : value;
        }

        @Override
        public double getDoubleValue() throws IOException {
            String text = getText();
            double value = super.getDoubleValue();
            requireDouble(text, value, this);
            return value;
        }
    }

    static void requireDouble(String text, double value, JsonParser in) throws MisfitException {
        if (!ExactNumbers.isSame(text, value, Double.toString(value))) {
            throw new MisfitException(in, "has a number with more digits than a double can hold");
        }
    }

    /** Reads an array of primitives through the deserializer of its elements. */
    private static final class Elements extends DelegatingDeserializer {
        Elements(JsonDeserializer<?> usual) {
            super(usual);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new Elements(usual);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.isExpectedStartArrayToken()) {
                return super.deserialize(in, context);
            }
            Class<?> element = handledType().getComponentType();
            List<?> values = context.readValue(
                    in, context.getTypeFactory().constructCollectionType(List.class, Types.boxed(element)));
            Object array = Array.newInstance(element, values.size());
            for (int i = 0; i < values.size(); i++) {
                if (values.get(i) == null) {
                    throw new MisfitException(in, "contains null");
                }
                Array.set(array, i, values.get(i));
            }
            return array;
        }
    }
}
