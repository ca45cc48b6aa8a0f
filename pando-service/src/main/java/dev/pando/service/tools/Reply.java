package dev.pando.service.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.OutcomeUnknownException;
import dev.pando.internal.limit.CallMemory;
import dev.pando.service.values.Fingerprint;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.MeteredOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command or a query, read without the service's classes. It stays encoded, because a tree takes many
 * times the memory. Immutable.
 *
 * @param error the name of the declared error that the handler has thrown; null if it has returned
 * @param message the error's message; empty if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Reply(@Nullable String error, String message, byte[] outcome) {
    // The parts of an encoded outcome.
    public static final String TYPE = "type";
    public static final String VALUE = "value";
    public static final String UNCOMPARED = "@uncompared";
    public static final String DUPLICATE = "@duplicate";

    private static final JsonFactory JSON = JsonType.newFactory();

    /**
     * @param request the declared name of the command or query
     * @throws OutcomeUnknownException if the outcome is that of a duplicate whose first result was not kept, or
     *     if it is {@link Inexact}
     */
    public static Reply of(String request, byte[] outcome) {
        String type = Objects.requireNonNullElse(textOf(TYPE, outcome), "");
        String uncompared = textOf(UNCOMPARED, outcome);
        Inexact.check(uncompared);
        if (type.equals(request)) {
            return new Reply(null, "", outcome);
        }
        if (!type.equals(DUPLICATE)) {
            return new Reply(type, Objects.requireNonNullElse(uncompared, ""), outcome);
        }
        if (uncompared == null) {
            throw resultNotKept();
        }
        return of(request, uncompared.getBytes(UTF_8));
    }

    private static @Nullable String textOf(String property, byte[] outcome) {
        try (JsonParser in = JSON.createParser(outcome)) {
            boolean isFound = moveTo(property, in);
            return isFound ? in.getText() : null;
        } catch (IOException e) {
            throw notJson(e);
        }
    }

    /** Moves a new parser to the value of a property of the outcome, and returns whether there is one. */
    private static boolean moveTo(String property, JsonParser in) throws IOException {
        in.nextToken();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            in.nextToken();
            if (name.equals(property)) {
                return true;
            }
            in.skipChildren();
        }
        return false;
    }

    private static IllegalArgumentException notJson(IOException cause) {
        return new IllegalArgumentException("The bytes are not JSON: " + cause.getMessage(), cause);
    }

    /** Returns the result, or the error's fields. */
    public JsonNode value() {
        return ExactJson.parse(outcome).path(VALUE);
    }

    /** Returns the JSON of the {@link #value}. */
    public byte[] encodeValue() {
        try {
            return MeteredOutput.collect(this::writeValue, MeteredOutput.UNLIMITED);
        } catch (IOException e) {
            throw notJson(e);
        }
    }

    /** Like {@link #encodeValue()}, and throws as a {@link CallMemory.Share} does. */
    public byte[] encodeValue(CallMemory memory) {
        try {
            return MeteredOutput.collect(this::writeValue, memory);
        } catch (IOException e) {
            throw notJson(e);
        }
    }

    /** Writes what {@link ExactJson} would write for the tree, whichever mapper has encoded the value. */
    private void writeValue(OutputStream bytes) throws IOException {
        try (JsonParser in = JSON.createParser(outcome);
                JsonGenerator out = JSON.createGenerator(bytes)) {
            moveTo(VALUE, in);
            copyToken(in, out);
            while (!out.getOutputContext().inRoot()) {
                in.nextToken();
                copyToken(in, out);
            }
        }
    }

    private static void copyToken(JsonParser in, JsonGenerator out) throws IOException {
        if (in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
            out.writeNumber(in.getDecimalValue());
        } else {
            out.copyCurrentEvent(in);
        }
    }

    /** Returns a number that changes whenever the outcome does. */
    public long checksum() {
        return Fingerprint.ofBytes(outcome);
    }

    public static OutcomeUnknownException resultNotKept() {
        return new OutcomeUnknownException("The command with this request key was already applied, but the member"
                + " lacked the memory to keep its result. Do not retry it; query the state instead. To keep all"
                + " results, give the members more heap, or lower the limits of Service.keepKeys().");
    }
}
