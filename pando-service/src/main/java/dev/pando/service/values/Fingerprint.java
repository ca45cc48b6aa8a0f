package dev.pando.service.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes 64-bit checksums that are the same in every JVM. Snapshots hold them, so the algorithm never changes. They
 * detect mistakes, and do not resist an attacker.
 *
 * <p>A retry may reach another process. The checksum of a value therefore ignores the order of
 * properties, maps and sets.
 */
public final class Fingerprint {
    /** The token that {@link SetMarker} puts at the start of a set. */
    private static final Object SET = new Object();

    /** Where tokens come from. JSON from outside does not tell which Java type a decimal has. */
    private enum Source {
        VALUE,
        JSON_WITH_DOUBLES,
        JSON_WITH_BIG_DECIMALS
    }

    private Fingerprint() {}

    /** Mixes two checksums, in their order, with the finalizer of SplitMix64. */
    public static long combine(long first, long second) {
        long mixed = (first + 1) * 0x9E3779B97F4A7C15L + second;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    public static long ofBytes(byte[] bytes) {
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        long checksum = combine(0, bytes.length);
        while (rest.hasRemaining()) {
            long next = rest.remaining() >= Long.BYTES ? rest.getLong() : rest.get();
            checksum = combine(checksum, next);
        }
        return checksum;
    }

    public static long ofText(String text) {
        return ofBytes(text.getBytes(UTF_8));
    }

    public static long ofValue(JsonType type, Object value) {
        try (TokenBuffer tokens = new TokenBuffer(null, /* hasNativeIds= */ false)) {
            type.write(value, new SetMarker(tokens));
            JsonParser in = tokens.asParser();
            in.nextToken();
            return read(in, Source.VALUE);
        } catch (IOException e) {
            throw type.encodingFailed(e);
        }
    }

    /** @param content the checksum of the command, or of the text that its caller compares instead */
    public static long ofCommand(String name, long content) {
        return combine(ofText(name), content);
    }

    /**
     * Returns the likely checksums of the request that JSON from outside would decode to, without knowing its type.
     * None matches if the type has a set, or changes a value. The list is empty if the text is not JSON.
     */
    public static List<Long> candidatesOf(byte[] json) {
        try {
            return List.of(ofJson(json, Source.JSON_WITH_DOUBLES), ofJson(json, Source.JSON_WITH_BIG_DECIMALS));
        } catch (IOException | NumberFormatException e) {
            return List.of();
        }
    }

    private static long ofJson(byte[] json, Source source) throws IOException {
        try (JsonParser in = TypedJson.parserOf(json)) {
            in.nextToken();
            return read(in, source);
        }
    }

    private static long read(JsonParser in, Source source) throws IOException {
        return switch (in.currentToken()) {
            case START_OBJECT -> readObject(in, source);
            case START_ARRAY -> readArray(in, source);
            case VALUE_NULL -> 0;
            case VALUE_EMBEDDED_OBJECT -> in.getEmbeddedObject() instanceof byte[] bytes ? ofBytes(bytes) : 1;
            case VALUE_NUMBER_FLOAT ->
                ofDecimal(source == Source.JSON_WITH_BIG_DECIMALS ? in.getDecimalValue() : in.getNumberValue());
            default -> ofText(in.getText());
        };
    }

    /** JDKs print some floats and doubles with different digits, so their bits count. */
    private static long ofDecimal(Number number) {
        return number instanceof BigDecimal
                ? ofText(number.toString())
                : combine(1, Double.doubleToLongBits(number.doubleValue()));
    }

    private static long readObject(JsonParser in, Source source) throws IOException {
        long sum = '{';
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            JsonToken first = in.nextToken();
            boolean isAbsent = source != Source.VALUE && first == JsonToken.VALUE_NULL; // a record omits it
            if (!isAbsent) {
                sum += combine(ofText(name), read(in, source));
            }
        }
        return sum;
    }

    private static long readArray(JsonParser in, Source source) throws IOException {
        boolean isSet = false;
        long checksum = '[';
        for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
            isSet |= SET.equals(in.getEmbeddedObject());
            long element = read(in, source);
            checksum = isSet ? checksum + combine(0, element) : combine(checksum, element);
        }
        return checksum;
    }

    /** Tells sets from lists, which JSON does not. */
    private static final class SetMarker extends JsonGeneratorDelegate {
        SetMarker(JsonGenerator tokens) {
            super(tokens, /* delegateCopyMethods= */ false);
        }

        @Override
        public void writeStartArray(@Nullable Object value) throws IOException {
            super.writeStartArray(value);
            if (value instanceof Set) {
                writeEmbeddedObject(SET);
            }
        }

        @Override
        public void writeStartArray(@Nullable Object value, int size) throws IOException {
            writeStartArray(value);
        }
    }
}
