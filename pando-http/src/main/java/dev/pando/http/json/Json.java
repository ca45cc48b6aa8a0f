package dev.pando.http.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.core.entry.LogEntry;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.ProblemException;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.function.BiConsumer;

/** JSON helpers for requests and responses. The CLI uses them to print the same fields. */
public final class Json {
    /** The length of the largest payload in Base64. */
    private static final int MAX_STRING = LogEntry.MAX_PAYLOAD_BYTES / 3 * 4 + 4;

    static final JsonFactory FACTORY = newFactory();
    private static final ObjectMapper MAPPER = new ObjectMapper(FACTORY)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private Json() {}

    private static JsonFactory newFactory() {
        JsonFactoryBuilder builder = new JsonFactoryBuilder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION);
        try {
            builder.streamReadConstraints(
                    StreamReadConstraints.builder().maxStringLength(MAX_STRING).build());
        } catch (NoClassDefFoundError e) {
            // Before 2.15, Jackson has no limit to raise.
        }
        return builder.build();
    }

    /** Returns the size limit of the JSON that becomes one log entry. It allows for Base64 and some escapes. */
    public static int maxBodyBytes(int maxEntryBytes) {
        return 2 * maxEntryBytes + 1_024;
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /**
     * Reads an integer of a request. As in JSON Schema, that is any number without a fraction, such as {@code 3e4}. A
     * string of digits is accepted too, for languages whose numbers have fewer than 64 bits.
     *
     * @param text a string's content, or any other value as JSON
     * @throws ProblemException if the value is not an integer within the bounds
     */
    public static long integer(String what, String text, boolean isNumber, long min, long max) {
        return ClientText.number(what, isNumber ? asDigits(text) : text, min, max);
    }

    private static String asDigits(String number) {
        try {
            return Long.toString(new BigDecimal(number).longValueExact());
        } catch (ArithmeticException | NumberFormatException e) {
            return number; // the caller rejects it
        }
    }

    public static byte[] bytes(JsonNode node) {
        try {
            return MAPPER.writeValueAsBytes(node);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @throws ProblemException if the bytes are not a JSON object */
    public static ObjectNode parseObject(byte[] bytes) {
        checkEncoding(bytes);
        try {
            if (bytes.length > 0 && MAPPER.readTree(bytes) instanceof ObjectNode object) {
                checkText(object.toString());
                return object;
            }
        } catch (JsonProcessingException e) {
            throw ProblemException.invalid("The request body is not valid JSON: " + e.getOriginalMessage());
        } catch (IOException | NumberFormatException e) { // invalid character encoding, or an oversized exponent
            throw ProblemException.invalid("The request body is not valid JSON: " + Failures.messageOf(e));
        }
        throw ProblemException.invalid("The request body must be a JSON object, such as {}.");
    }

    /**
     * Rejects JSON that is not UTF-8. Jackson would accept overlong forms and encoded surrogates, and would take zero
     * bytes, which JSON never contains, as a sign of UTF-16 or UTF-32.
     */
    static void checkEncoding(byte[] json) {
        boolean isAscii = true;
        boolean hasZero = false;
        for (byte each : json) {
            isAscii &= each >= 0;
            hasZero |= each == 0;
        }
        if (hasZero || (!isAscii && Utf8.decode(json) == null)) {
            throw ProblemException.invalid(
                    "The JSON is not valid UTF-8 text. Encode it as UTF-8, and send binary payloads as payloadBase64.");
        }
    }

    /** Rejects a parsed string in which an escape produced an unpaired surrogate. */
    static void checkText(String text) {
        if (!Utf8.canEncode(text)) {
            throw ProblemException.invalid("A JSON string has an unpaired surrogate, so it is not valid Unicode."
                    + " Escape both halves of a pair, and send binary payloads as payloadBase64.");
        }
    }

    /** Adds bytes as a string if they are valid UTF-8, and otherwise as Base64 with the name suffix {@code Base64}. */
    public static void putBytes(ObjectNode node, String name, byte[] bytes) {
        String text = Utf8.decode(bytes);
        if (text != null) {
            node.put(name, text);
        } else {
            node.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }

    /** Converts a possibly nested record of numbers to JSON, writing unknown values as {@link #putKnown} does. */
    public static ObjectNode known(Record numbers) {
        ObjectNode node = MAPPER.valueToTree(numbers);
        withoutUnknown(node);
        return node;
    }

    private static void withoutUnknown(ObjectNode node) {
        forEachField(node, (name, value) -> {
            if (value instanceof ObjectNode nested) {
                withoutUnknown(nested);
            } else if (value.asLong() < 0) {
                node.putNull(name);
            }
        });
    }

    /** Visits an object's fields. Jackson's own methods for that are deprecated, or missing in older versions. */
    public static void forEachField(JsonNode object, BiConsumer<String, JsonNode> action) {
        object.fieldNames().forEachRemaining(name -> action.accept(name, object.get(name)));
    }

    /** Writes null for the library's -1 (unknown), which clients would mistake for a value. */
    public static void putKnown(ObjectNode node, String name, long value) {
        if (value < 0) {
            node.putNull(name);
        } else {
            node.put(name, value);
        }
    }
}
