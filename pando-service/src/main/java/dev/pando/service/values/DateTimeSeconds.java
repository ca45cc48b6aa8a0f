package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Adds the seconds that RFC 3339 requires to the date-times in a JSON response, so that {@code 2030-10-27T12:00Z}
 * becomes {@code 2030-10-27T12:00:00Z}. The stored form of an {@code OffsetDateTime} omits zero seconds, and that form
 * cannot change, because members compare it. Thread-safe.
 *
 * <p>An ordinary string may look like a date-time too. This class therefore follows the response's JSON Schema while it
 * copies the JSON. A schema may have alternatives, so each value has a list of <i>candidate</i> schemas. A string
 * changes only if all its candidates have the format {@code date-time}.
 */
public final class DateTimeSeconds {
    private static final JsonFactory JSON = JsonType.newFactory();
    private static final Pattern WITHOUT_SECONDS =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d)(Z|[+-]\\d\\d:\\d\\d)");

    private final Function<JsonSchemas, ObjectNode> schemaFactory;

    /** Null until it is first needed. */
    private volatile @Nullable ResponseSchema responseSchema;

    /** @param components the schemas that a {@code $ref} can refer to, by name */
    private record ResponseSchema(JsonNode root, JsonNode components) {}

    public DateTimeSeconds(Function<JsonSchemas, ObjectNode> schemaFactory) {
        this.schemaFactory = schemaFactory;
    }

    private ResponseSchema responseSchema() {
        ResponseSchema cached = responseSchema;
        if (cached == null) {
            ObjectNode components = JsonNodeFactory.instance.objectNode();
            ObjectNode root = schemaFactory.apply(new JsonSchemas("", components));
            cached = new ResponseSchema(root, components);
            responseSchema = cached;
        }
        return cached;
    }

    public byte[] addTo(byte[] json) {
        if (!mayLackSeconds(json)) {
            return json;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(json.length);
        try (JsonParser in = JSON.createParser(json);
                JsonGenerator out = JSON.createGenerator(bytes)) {
            in.nextToken();
            copy(in, out, candidatesOf(List.of(responseSchema().root)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Looks for {@code Thh:mm} without a second colon, so that most responses need not be parsed. */
    private static boolean mayLackSeconds(byte[] json) {
        for (int i = 0; i + 6 < json.length; i++) {
            if (json[i] == 'T' && json[i + 3] == ':' && json[i + 6] != ':') {
                return true;
            }
        }
        return false;
    }

    /**
     * Resolves each {@code $ref}, and expands each {@code anyOf} and {@code oneOf} into its alternatives. Omits missing
     * schemas, and the alternative that only allows null.
     */
    private List<JsonNode> candidatesOf(List<JsonNode> schemas) {
        Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<JsonNode> pending = new ArrayDeque<>(schemas);
        List<JsonNode> candidates = new ArrayList<>();
        while (!pending.isEmpty()) {
            JsonNode schema = pending.remove();
            boolean isNew = seen.add(schema);
            if (!isNew || schema.isMissingNode()) {
                continue;
            }
            if (schema.has("$ref")) {
                String name = schema.path("$ref").asText().substring(JsonSchemas.REFERENCE.length());
                pending.add(responseSchema().components.path(name));
            } else if (schema.has("anyOf") || schema.has("oneOf")) {
                schema.path("anyOf").forEach(pending::add);
                schema.path("oneOf").forEach(pending::add);
            } else if (!schema.path("type").asText().equals("null")) {
                candidates.add(schema);
            }
        }
        return candidates;
    }

    /** Copies the parser's current value, which has one of the candidate schemas. */
    private void copy(JsonParser in, JsonGenerator out, List<JsonNode> candidates) throws IOException {
        switch (in.currentToken()) {
            case START_OBJECT -> copyObject(in, out, candidates);
            case START_ARRAY -> copyArray(in, out, candidates);
            case VALUE_NUMBER_FLOAT -> out.writeNumber(in.getText()); // as text, to keep every digit
            case VALUE_STRING -> out.writeString(withSeconds(in.getText(), candidates));
            default -> out.copyCurrentEvent(in);
        }
    }

    private static String withSeconds(String text, List<JsonNode> candidates) {
        boolean isDateTime = !candidates.isEmpty()
                && candidates.stream()
                        .allMatch(schema -> schema.path("format").asText().equals("date-time"));
        Matcher time = WITHOUT_SECONDS.matcher(text);
        return isDateTime && time.matches() ? time.group(1) + ":00" + time.group(2) : text;
    }

    private void copyObject(JsonParser in, JsonGenerator out, List<JsonNode> candidates) throws IOException {
        List<JsonNode> remaining = new ArrayList<>(candidates);
        out.writeStartObject();
        for (in.nextToken(); in.hasToken(JsonToken.FIELD_NAME); in.nextToken()) {
            String name = in.currentName();
            out.writeFieldName(name);
            in.nextToken();
            String text = in.getText();
            remaining.removeIf(
                    schema -> requiresOtherTag(schema.path("properties").path(name), text));
            List<JsonNode> fieldSchemas =
                    remaining.stream().map(schema -> fieldSchema(schema, name)).toList();
            copy(in, out, candidatesOf(fieldSchemas));
        }
        out.writeEndObject();
    }

    private void copyArray(JsonParser in, JsonGenerator out, List<JsonNode> candidates) throws IOException {
        List<JsonNode> remaining = new ArrayList<>(candidates);
        out.writeStartArray();
        for (in.nextToken(); !in.hasToken(JsonToken.END_ARRAY); in.nextToken()) {
            int index = out.getOutputContext().getEntryCount();
            String text = in.getText();
            remaining.removeIf(
                    schema -> requiresOtherTag(schema.path("prefixItems").path(index), text));
            List<JsonNode> itemSchemas =
                    remaining.stream().map(schema -> itemSchema(schema, index)).toList();
            copy(in, out, candidatesOf(itemSchemas));
        }
        out.writeEndArray();
    }

    private static JsonNode fieldSchema(JsonNode objectSchema, String name) {
        JsonNode properties = objectSchema.path("properties");
        return properties.has(name) ? properties.path(name) : objectSchema.path("additionalProperties");
    }

    private static JsonNode itemSchema(JsonNode arraySchema, int index) {
        return arraySchema.has("items")
                ? arraySchema.path("items")
                : arraySchema.path("prefixItems").path(index);
    }

    /**
     * Returns whether a schema allows only one constant, which differs from the text. The JSON of a polymorphic type
     * names its subtype in a tag, such as {@code "type":"circle"}, so reading the tag rules out the other subtypes.
     */
    private static boolean requiresOtherTag(JsonNode schema, String text) {
        return schema.path("enum").size() == 1 && !schema.at("/enum/0").asText().equals(text);
    }
}
