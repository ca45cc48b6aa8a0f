package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * Limits the exponents in a new request. {@code 1e99999999} is short, but adding 1 to it computes 100 million digits.
 * The limit does not apply to logged commands or stored rows, which earlier releases have accepted. Stateless.
 */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
public final class Exponents {
    /** Covers every floating-point format up to 128 bits. Arithmetic at this size takes about a millisecond. */
    static final int MAX = 10_000;

    /** The fewest digits of an exponent beyond {@link #MAX}. */
    private static final int SUSPICIOUS_DIGITS = 5;

    private Exponents() {}

    /** A decimal's exponent exceeds the limit. */
    static final class OutOfRangeException extends JsonMappingException {
        OutOfRangeException(JsonParser in) {
            super(in, "has an exponent outside -" + MAX + " to " + MAX);
        }
    }

    /** A quick scan: false means that no exponent exceeds the limit, unless a string spells one with escapes. */
    public static boolean mayExceedLimit(byte[] json) {
        for (int i = 1; i < json.length; i++) {
            boolean isMark = json[i] == 'e' || json[i] == 'E';
            if (isMark && (isDigit(json[i - 1]) || json[i - 1] == '.') && isLongInteger(json, i + 1)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLongInteger(byte[] json, int start) {
        boolean hasSign = start < json.length && (json[start] == '+' || json[start] == '-');
        int firstDigit = hasSign ? start + 1 : start;
        int end = firstDigit;
        while (end < json.length && isDigit(json[end])) {
            end++;
        }
        boolean isInWord = end < json.length && Character.isLetter(json[end]); // as in a hexadecimal id
        return end - firstDigit >= SUSPICIOUS_DIGITS && !isInWord;
    }

    private static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }

    /** Checks each JSON number, whatever type it would be decoded to. After a failure, the parser is at the number. */
    static void checkNumbers(JsonParser in) throws IOException {
        for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
            if (token == JsonToken.VALUE_NUMBER_FLOAT) {
                check(in.getText(), in);
            }
        }
    }

    private static void check(String decimal, JsonParser in) throws OutOfRangeException {
        int mark = Math.max(decimal.lastIndexOf('e'), decimal.lastIndexOf('E'));
        if (mark < 0) {
            return;
        }
        int exponent = 0;
        for (int i = mark + 1; i < decimal.length(); i++) {
            int digit = Character.digit(decimal.charAt(i), 10); // BigDecimal accepts the digits of any script
            exponent = digit < 0 ? exponent : 10 * exponent + digit;
            if (exponent > MAX) {
                throw new OutOfRangeException(in);
            }
        }
    }

    /** Returns a module that checks strings and map keys which become decimals, before a constructor sees them. */
    static Module checkingText() {
        return new SimpleModule("pando-exponents").setDeserializerModifier(new BeanDeserializerModifier() {
            @Override
            public JsonDeserializer<?> modifyDeserializer(
                    DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
                return isDecimal(bean.getBeanClass()) ? new CheckedValue(usual) : usual;
            }

            @Override
            public KeyDeserializer modifyKeyDeserializer(
                    DeserializationConfig config, JavaType type, KeyDeserializer usual) {
                return isDecimal(type.getRawClass()) ? new CheckedKey(usual) : usual;
            }
        });
    }

    private static boolean isDecimal(Class<?> type) {
        return type == BigDecimal.class || type == Number.class;
    }

    private static final class CheckedValue extends DelegatingDeserializer {
        CheckedValue(JsonDeserializer<?> usual) {
            super(usual);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new CheckedValue(usual);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (in.hasToken(JsonToken.VALUE_STRING)) {
                check(in.getText(), in);
            }
            return super.deserialize(in, context);
        }
    }

    private static final class CheckedKey extends KeyDeserializer {
        private final KeyDeserializer usual;

        CheckedKey(KeyDeserializer usual) {
            this.usual = usual;
        }

        @Override
        public Object deserializeKey(String key, DeserializationContext context) throws IOException {
            check(key, context.getParser());
            return usual.deserializeKey(key, context);
        }
    }
}
