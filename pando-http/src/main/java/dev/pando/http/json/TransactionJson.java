package dev.pando.http.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.ProblemException;
import dev.pando.internal.Failures;
import dev.pando.recipes.MapTransaction;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the body of {@code POST /transaction}. Unknown, repeated and null fields are rejected, because ignoring one
 * could turn a conditional write into an unconditional one. No tree is built, so a body with too many operations is
 * rejected at the first that exceeds the limit.
 */
public final class TransactionJson {
    /** The longest time to live of a key, in a transaction or a single write: a century. */
    public static final long MAX_TTL_MS = 100L * 365 * 24 * 60 * 60 * 1_000;

    private final JsonParser json;
    private final MapTransaction<byte[]> transaction;
    private final Consumer<String> checkKey;

    /** Parses the value at the current token. */
    @FunctionalInterface
    private interface Element {
        void parse() throws IOException;
    }

    private TransactionJson(JsonParser json, MapTransaction<byte[]> transaction, Consumer<String> checkKey) {
        this.json = json;
        this.transaction = transaction;
        this.checkKey = checkKey;
    }

    /**
     * Adds the body's conditions and changes to a transaction.
     *
     * @param checkKey throws if a key may not be set
     * @throws ProblemException if the body is malformed
     * @throws IllegalArgumentException if it breaks a rule of {@link MapTransaction}
     */
    public static void parse(byte[] body, MapTransaction<byte[]> transaction, Consumer<String> checkKey) {
        Json.checkEncoding(body);
        try (JsonParser json = Json.FACTORY.createParser(body)) {
            new TransactionJson(json, transaction, checkKey).body();
        } catch (JsonProcessingException e) {
            throw ProblemException.invalid("The request body is not valid JSON: " + e.getOriginalMessage());
        } catch (IOException e) { // invalid character encoding
            throw ProblemException.invalid("The request body is not valid JSON: " + Failures.messageOf(e));
        }
    }

    private void body() throws IOException {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw ProblemException.invalid(
                    "The request body must be a JSON object, such as {\"put\": [{\"key\": \"k\", \"value\": \"v\"}]}.");
        }
        for (String field = nextField(); field != null; field = nextField()) {
            switch (field) {
                case "if" -> array(this::condition);
                case "put" -> array(this::put);
                case "delete" -> array(() -> transaction.remove(text()));
                default -> throw unknownField("if, put, delete");
            }
        }
        if (json.nextToken() != null) {
            throw ProblemException.invalid("More follows the JSON object. Send one transaction per request.");
        }
    }

    private void array(Element element) throws IOException {
        expect(json.hasToken(JsonToken.START_ARRAY), "an array");
        while (json.nextToken() != JsonToken.END_ARRAY) {
            element.parse();
        }
    }

    private void condition() throws IOException {
        expect(json.hasToken(JsonToken.START_OBJECT), "an object");
        String key = null;
        Long version = null;
        byte[] value = null;
        boolean exists = false;
        int tests = 0;
        for (String field = nextField(); field != null; field = nextField()) {
            switch (field) {
                case "key" -> key = text();
                case "version" -> version = number(0, Long.MAX_VALUE);
                case "exists" -> exists = flag();
                case "value", "valueBase64" -> value = value(field);
                default -> throw unknownField("key, version, exists, value, valueBase64");
            }
            tests += field.equals("key") ? 0 : 1;
        }
        if (key == null || tests != 1) {
            throw invalid("must have 'key' and exactly one of 'version', 'exists', 'value' and 'valueBase64'");
        } else if (version != null) {
            transaction.ifVersion(key, version);
        } else if (value != null) {
            transaction.ifValue(key, value);
        } else if (exists) {
            transaction.ifPresent(key);
        } else {
            transaction.ifAbsent(key);
        }
    }

    private void put() throws IOException {
        expect(json.hasToken(JsonToken.START_OBJECT), "an object");
        String key = null;
        byte[] value = null;
        Duration ttl = null;
        int values = 0;
        for (String field = nextField(); field != null; field = nextField()) {
            switch (field) {
                case "key" -> key = text();
                case "ttlMs" -> ttl = Duration.ofMillis(number(1, MAX_TTL_MS));
                case "value", "valueBase64" -> {
                    value = value(field);
                    values++;
                }
                default -> throw unknownField("key, value, valueBase64, ttlMs");
            }
        }
        if (key == null || value == null || values > 1) {
            throw invalid("must have 'key' and either 'value' or 'valueBase64'");
        } else if (key.isEmpty()) {
            throw invalid("has an empty key, which /map/KEY could not read");
        }
        checkKey.accept(key);
        if (ttl == null) {
            transaction.put(key, value);
        } else {
            transaction.put(key, value, ttl);
        }
    }

    /** Advances to the next field's value and returns the field's name, or null at the end of the object. */
    private @Nullable String nextField() throws IOException {
        String name = json.nextFieldName();
        if (name != null) {
            json.nextToken();
        }
        return name;
    }

    private String text() throws IOException {
        expect(json.hasToken(JsonToken.VALUE_STRING), "a string");
        String text = json.getText();
        if (!Utf8.canEncode(text)) {
            throw invalid("has an unpaired surrogate, so it is not valid Unicode");
        }
        return text;
    }

    private byte[] value(String field) throws IOException {
        if (field.equals("value")) {
            return text().getBytes(StandardCharsets.UTF_8);
        }
        expect(json.hasToken(JsonToken.VALUE_STRING), "a string");
        try {
            return json.getBinaryValue();
        } catch (JsonProcessingException e) {
            throw invalid("is not valid Base64 (" + e.getOriginalMessage() + ")");
        }
    }

    private long number(long min, long max) throws IOException {
        return Json.integer(where(), json.getText(), json.currentToken().isNumeric(), min, max);
    }

    private boolean flag() {
        expect(json.hasToken(JsonToken.VALUE_TRUE) || json.hasToken(JsonToken.VALUE_FALSE), "true or false");
        return json.hasToken(JsonToken.VALUE_TRUE);
    }

    private void expect(boolean isMet, String what) {
        if (!isMet) {
            throw invalid("must be " + what);
        }
    }

    private ProblemException unknownField(String allowed) {
        return invalid("is an unknown field; allowed fields: " + allowed);
    }

    private ProblemException invalid(String why) {
        return ProblemException.invalid(where() + " " + why + ".");
    }

    /** Names the current token by its JSON Pointer. */
    private String where() {
        return "'" + ClientText.brief(json.getParsingContext().pathAsPointer().toString()) + "' in the transaction";
    }
}
