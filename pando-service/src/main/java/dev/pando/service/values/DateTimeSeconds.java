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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the seconds that RFC 3339 requires to the date-times in a response. The stored form of an {@code OffsetDateTime}
 * omits them on a full minute, and cannot change, because members compare it. The schema tells a time from other text.
 * Thread-safe.
 */
public final class DateTimeSeconds {
    private static final JsonFactory JSON = JsonType.newFactory();
    private static final Pattern ON_MINUTE =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d)(Z|[+-]\\d\\d:\\d\\d)");

    private final Function<JsonSchemas, ObjectNode> schema;

    /** Null until it is first needed. */
    private volatile @Nullable Described described;

    private record Described(JsonNode root, JsonNode components) {}

    public DateTimeSeconds(Function<JsonSchemas, ObjectNode> schema) {
        this.schema = schema;
    }

    private Described described() {
        Described known = described;
        if (known == null) {
            ObjectNode components = JsonNodeFactory.instance.objectNode();
            known = new Described(schema.apply(new JsonSchemas("", components)), components);
            described = known;
        }
        return known;
    }

    public byte[] addTo(byte[] json) {
        if (!mayLackSeconds(json)) {
            return json;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(json.length);
        try (JsonParser in = JSON.createParser(json);
                JsonGenerator out = JSON.createGenerator(bytes)) {
            in.nextToken();
            copy(in, out, choicesOf(Stream.of(described().root)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static boolean mayLackSeconds(byte[] json) {
        for (int i = 0; i + 6 < json.length; i++) {
            if (json[i] == 'T' && json[i + 3] == ':' && json[i + 6] != ':') {
                return true;
            }
        }
        return false;
    }

    /** Replaces each reference by its component, and each choice by its options. */
    private List<JsonNode> choicesOf(Stream<JsonNode> schemas) {
        Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<JsonNode> open = schemas.collect(Collectors.toCollection(ArrayDeque::new));
        List<JsonNode> choices = new ArrayList<>();
        while (!open.isEmpty()) {
            JsonNode schema = open.remove();
            boolean isNew = seen.add(schema);
            if (isNew && schema.has("$ref")) {
                open.add(described()
                        .components
                        .path(schema.path("$ref").asText().substring(JsonSchemas.REFERENCE.length())));
            } else if (isNew && (schema.has("anyOf") || schema.has("oneOf"))) {
                schema.path("anyOf").forEach(open::add);
                schema.path("oneOf").forEach(open::add);
            } else if (isNew
                    && !schema.isMissingNode()
                    && !schema.path("type").asText().equals("null")) {
                choices.add(schema);
            }
        }
        return choices;
    }

    /** @param choices the schemas that the current value may have */
    private void copy(JsonParser in, JsonGenerator out, List<JsonNode> choices) throws IOException {
        switch (in.currentToken()) {
            case START_OBJECT -> copyObject(in, out, choices);
            case START_ARRAY -> copyArray(in, out, choices);
            case VALUE_NUMBER_FLOAT -> out.writeNumber(in.getText());
            case VALUE_STRING -> out.writeString(withSeconds(in.getText(), choices));
            default -> out.copyCurrentEvent(in);
        }
    }

    private static String withSeconds(String text, List<JsonNode> choices) {
        boolean isTime = !choices.isEmpty()
                && choices.stream()
                        .allMatch(schema -> schema.path("format").asText().equals("date-time"));
        Matcher time = ON_MINUTE.matcher(text);
        return isTime && time.matches() ? time.group(1) + ":00" + time.group(2) : text;
    }

    private void copyObject(JsonParser in, JsonGenerator out, List<JsonNode> all) throws IOException {
        List<JsonNode> choices = new ArrayList<>(all);
        out.writeStartObject();
        for (in.nextToken(); in.hasToken(JsonToken.FIELD_NAME); in.nextToken()) {
            String name = in.currentName();
            out.writeFieldName(name);
            in.nextToken();
            String text = in.getText();
            choices.removeIf(schema -> excludes(schema.path("properties").path(name), text));
            copy(
                    in,
                    out,
                    choicesOf(choices.stream()
                            .map(schema -> schema.path("properties").has(name)
                                    ? schema.path("properties").path(name)
                                    : schema.path("additionalProperties"))));
        }
        out.writeEndObject();
    }

    private void copyArray(JsonParser in, JsonGenerator out, List<JsonNode> all) throws IOException {
        List<JsonNode> choices = new ArrayList<>(all);
        out.writeStartArray();
        for (in.nextToken(); !in.hasToken(JsonToken.END_ARRAY); in.nextToken()) {
            int index = out.getOutputContext().getEntryCount();
            String text = in.getText();
            choices.removeIf(schema -> excludes(schema.path("prefixItems").path(index), text));
            copy(
                    in,
                    out,
                    choicesOf(choices.stream()
                            .map(schema -> schema.has("items")
                                    ? schema.path("items")
                                    : schema.path("prefixItems").path(index))));
        }
        out.writeEndArray();
    }

    /** Returns whether a schema is that of another case's tag. */
    private static boolean excludes(JsonNode schema, String text) {
        return schema.path("enum").size() == 1 && !schema.at("/enum/0").asText().equals(text);
    }
}
