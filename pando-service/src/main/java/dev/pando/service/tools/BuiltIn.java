package dev.pando.service.tools;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.service.store.Browse;
import dev.pando.service.values.InvalidJsonException;
import org.jspecify.annotations.Nullable;

/**
 * A query or an {@linkplain AgendaRequests operator's command} that a service runs by itself, without a handler. Its
 * JSON response has the result in {@code value}, or a caller's mistake in {@code invalid}.
 */
public record BuiltIn(String name, JsonNode arguments) {
    /** Returns an {@link Overview}. */
    public static final String DESCRIBE = "describe";

    /**
     * Checks a request's JSON against its declared type, and returns the bytes that a caller with that type would send.
     */
    public static final String PREPARE = "prepare";

    /** Reads the data, as a {@link Browse} specifies. It needs the role {@code admin}. */
    public static final String BROWSE = "browse";

    /** Runs a {@link KeyLookup}. It needs the role of the command. */
    public static final String FIND_KEY = "find-key";

    /** As a waiting query, ends once no transaction of the JDBC driver keeps the service's handlers from running. */
    public static final String AWAIT_TURN = "await-turn";

    private static final String INVALID = "invalid";
    private static final String FIELD = "field";

    /** The arguments of {@link #PREPARE}. */
    public record Unprepared(
            String request, String json, @Nullable String key) {}

    /** The result of {@link #PREPARE}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Prepared(JsonService.Kind kind, boolean hasResult, byte[] frame) {}

    public static BuiltIn describe() {
        return new BuiltIn(DESCRIBE, ExactJson.object());
    }

    public static BuiltIn awaitTurn() {
        return new BuiltIn(AWAIT_TURN, ExactJson.object());
    }

    public static BuiltIn prepare(Unprepared request) {
        return new BuiltIn(PREPARE, ExactJson.treeOf(request));
    }

    public static BuiltIn browse(Browse request) {
        return new BuiltIn(BROWSE, ExactJson.treeOf(request));
    }

    public static byte[] encodeResult(JsonNode result) {
        return ExactJson.bytes(ExactJson.object().set(Reply.VALUE, result));
    }

    /** A caller's mistake is a result, so that it is neither logged nor wrapped like the failure of a handler. */
    public static byte[] encodeMistake(IllegalArgumentException mistake) {
        ObjectNode node = ExactJson.object().put(INVALID, String.valueOf(mistake.getMessage()));
        if (mistake instanceof InvalidJsonException invalid) {
            node.put(FIELD, invalid.field());
        }
        return ExactJson.bytes(node);
    }

    /** @throws IllegalArgumentException if the member has found a mistake in the arguments */
    public static JsonNode decodeResult(byte[] encoded) {
        JsonNode node = ExactJson.parse(encoded);
        if (node.has(FIELD)) {
            throw new InvalidJsonException(
                    node.path(FIELD).asText(), node.path(INVALID).asText(), null);
        }
        if (node.has(INVALID)) {
            throw new IllegalArgumentException(node.path(INVALID).asText());
        }
        return node.path(Reply.VALUE);
    }
}
