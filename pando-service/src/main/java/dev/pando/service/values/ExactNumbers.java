package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * A parser that fails where Jackson would change a number to make it fit: by dropping a fraction, by wrapping around, or
 * by rounding off digits. One thread uses it.
 */
final class ExactNumbers extends JsonParserDelegate {
    // Every decimal number of up to this many digits survives the conversion.
    private static final int FLOAT_DIGITS = 6;
    private static final int DOUBLE_DIGITS = 15;

    ExactNumbers(JsonParser in) {
        super(in);
    }

    @Override
    public byte getByteValue() throws IOException {
        int value = getIntValue();
        if (value != (byte) value) {
            throw misfit(byte.class);
        }
        return (byte) value;
    }

    @Override
    public short getShortValue() throws IOException {
        requireWhole(short.class);
        return super.getShortValue();
    }

    @Override
    public int getIntValue() throws IOException {
        requireWhole(int.class);
        return super.getIntValue();
    }

    @Override
    public int getValueAsInt() throws IOException {
        return hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? getIntValue() : super.getValueAsInt();
    }

    @Override
    public long getLongValue() throws IOException {
        requireWhole(long.class);
        return hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? exactLong() : super.getLongValue();
    }

    /** Jackson would convert a number with a point through a double. */
    private long exactLong() throws IOException {
        try {
            return getDecimalValue().longValueExact();
        } catch (ArithmeticException e) {
            throw misfit(long.class);
        }
    }

    @Override
    public long getValueAsLong() throws IOException {
        return hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? getLongValue() : super.getValueAsLong();
    }

    private void requireWhole(Class<?> type) throws IOException {
        if (hasFraction(this)) {
            throw misfit(type);
        }
    }

    static boolean hasFraction(JsonParser in) throws IOException {
        return in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                && in.getDecimalValue().stripTrailingZeros().scale() > 0;
    }

    @Override
    public float getFloatValue() throws IOException {
        String text = getText();
        float value = super.getFloatValue();
        if (!isShort(text, FLOAT_DIGITS) && !isSame(text, value, Float.toString(value))) {
            throw misfit(float.class);
        }
        return value;
    }

    @Override
    public double getDoubleValue() throws IOException {
        String text = getText();
        double value = super.getDoubleValue();
        if (!isShort(text, DOUBLE_DIGITS) && !isSame(text, value, Double.toString(value))) {
            throw misfit(double.class);
        }
        return value;
    }

    private static boolean isShort(String text, int digits) {
        return text.length() <= digits && text.indexOf('e') < 0 && text.indexOf('E') < 0;
    }

    /** Returns whether {@code value} matches {@code text} up to its last digit, which JDKs may round either way. */
    static boolean isSame(String text, double value, String printed) {
        if (text.equals(printed)) {
            return true;
        }
        if (!Double.isFinite(value) || value == 0) { // the exponent may be of any size
            return value == 0 && new BigDecimal(text).signum() == 0;
        }
        BigDecimal written = new BigDecimal(text).stripTrailingZeros();
        return written.subtract(new BigDecimal(value)).abs().compareTo(written.ulp()) < 0;
    }

    private InputCoercionException misfit(Class<?> type) throws IOException {
        return new InputCoercionException(
                this,
                "The number " + getText() + " does not fit a field of type " + type.getSimpleName(),
                currentToken(),
                type);
    }
}
