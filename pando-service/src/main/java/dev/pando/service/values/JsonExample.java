package dev.pando.service.values;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.UUID;

/** Writes JSON that shows the fields of a type, with a placeholder for each value. */
final class JsonExample {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int MAX_DEPTH = 3;

    private final ObjectNode components = NODES.objectNode();

    private JsonExample() {}

    static String of(JsonType type) {
        JsonExample example = new JsonExample();
        ObjectNode schema = new JsonSchemas("", example.components).of(type);
        return example.valueOf(schema, 0).toString();
    }

    private JsonNode valueOf(JsonNode schema, int depth) {
        if (schema.has("$ref")) {
            String name = schema.path("$ref").asText().substring(JsonSchemas.REFERENCE.length());
            JsonNode component = components.path(name);
            return depth < MAX_DEPTH || component.has("enum") ? valueOf(component, depth + 1) : NODES.objectNode();
        }
        JsonNode choices = schema.has("anyOf") ? schema.path("anyOf") : schema.path("oneOf");
        if (!choices.isEmpty()) {
            return valueOf(choices.path(0), depth);
        }
        if (schema.has("examples")) {
            return schema.path("examples").path(0);
        }
        if (!schema.path("enum").isEmpty()) {
            return schema.path("enum").path(0);
        }
        return switch (schema.path("type").asText()) {
            case "boolean" -> NODES.booleanNode(false);
            case "integer", "number" -> NODES.numberNode(0);
            case "string" -> NODES.textNode(textOf(schema.path("format").asText()));
            case "array" -> NODES.arrayNode().add(valueOf(schema.path("items"), depth));
            default -> objectOf(schema.path("properties"), depth);
        };
    }

    private JsonNode objectOf(JsonNode properties, int depth) {
        ObjectNode object = NODES.objectNode();
        properties.fieldNames().forEachRemaining(name -> object.set(name, valueOf(properties.path(name), depth)));
        return object;
    }

    private static String textOf(String format) {
        return switch (format) {
            case "date-time" -> "2030-12-31T23:59:00Z";
            case "date" -> "2030-12-31";
            case "uuid" -> new UUID(0, 0).toString();
            default -> "";
        };
    }
}
