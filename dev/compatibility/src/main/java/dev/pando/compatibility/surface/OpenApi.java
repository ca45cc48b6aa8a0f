package dev.pando.compatibility.surface;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.surface.Surface.Category;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Collects the routes, parameters, media types, fields and enum values of an OpenAPI document. References are resolved
 * and path parameters are anonymous, so that renaming either is no break.
 */
final class OpenApi {
    /** Keywords whose schemas describe the same value as their parent. */
    private static final List<String> ALTERNATIVES = List.of("oneOf", "anyOf", "allOf");

    private final JsonNode document;
    private final Surface surface;

    /** The references that are being expanded, to stop at recursive schemas. */
    private final Set<String> expanding = new HashSet<>();

    private OpenApi(JsonNode document, Surface surface) {
        this.document = document;
        this.surface = surface;
    }

    static void add(JsonNode document, Surface surface) {
        OpenApi api = new OpenApi(document, surface);
        for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
            String template = path.getKey().replaceAll("\\{[^}]*}", "{}");
            for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
                if (operation.getValue().has("responses")) {
                    String route = operation.getKey().toUpperCase(Locale.ROOT) + " " + template;
                    api.addParameters(route, path.getValue());
                    api.addOperation(route, operation.getValue());
                }
            }
        }
    }

    private void addOperation(String route, JsonNode operation) {
        surface.add(Category.OPENAPI, route);
        addParameters(route, operation);
        addContent(route + " request", resolve(operation.path("requestBody")));
        for (Map.Entry<String, JsonNode> response : operation.path("responses").properties()) {
            String item = route + " response " + response.getKey();
            JsonNode definition = resolve(response.getValue());
            surface.add(Category.OPENAPI, item);
            definition
                    .path("headers")
                    .fieldNames()
                    .forEachRemaining(header -> surface.add(Category.OPENAPI, item + " header " + header));
            addContent(item, definition);
        }
    }

    private void addParameters(String route, JsonNode owner) {
        for (JsonNode reference : owner.path("parameters")) {
            JsonNode parameter = resolve(reference);
            String location = parameter.path("in").asText();
            if (!location.equals("path")) {
                String name = location + " " + parameter.path("name").asText();
                addSchema(route + " " + name, parameter.path("schema"));
                if (parameter.path("required").asBoolean()) {
                    surface.require(Category.OPENAPI, route, name);
                }
            }
        }
    }

    private void addContent(String item, JsonNode owner) {
        for (Map.Entry<String, JsonNode> media : owner.path("content").properties()) {
            addSchema(item + " " + media.getKey() + " body", media.getValue().path("schema"));
            if (media.getValue().has("x-data")) { // Pando's extension for the data of a server-sent event
                addSchema(
                        item + " " + media.getKey() + " data", media.getValue().path("x-data"));
            }
        }
    }

    private void addSchema(String item, JsonNode schema) {
        surface.add(Category.OPENAPI, item);
        String reference = schema.path("$ref").asText();
        if (!reference.isEmpty() && expanding.add(reference)) {
            addSchema(item, resolve(schema));
            expanding.remove(reference);
        }
        JsonNode type = schema.path("type");
        for (JsonNode name : type.isTextual() ? List.of(type) : type) {
            if (!name.asText().equals("null")) {
                surface.add(Category.OPENAPI, item, name.asText());
            }
        }
        schema.path("enum").forEach(value -> surface.add(Category.OPENAPI, item + " = " + value));
        if (schema.has("const")) {
            surface.add(Category.OPENAPI, item + " = " + schema.get("const"));
        }
        schema.path("properties")
                .properties()
                .forEach(field -> addSchema(item + "." + field.getKey(), field.getValue()));
        if (schema.has("items")) {
            addSchema(item + "[]", schema.get("items"));
        }
        ALTERNATIVES.forEach(keyword -> schema.path(keyword).forEach(alternative -> addSchema(item, alternative)));
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? document.requiredAt(node.get("$ref").asText().substring(1)) : node;
    }
}
