package dev.pando.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import dev.pando.http.json.Json;
import dev.pando.http.request.Exchange;
import java.util.List;

/** The OpenAPI document that a server publishes. */
public record OpenApi(JsonNode document) {
    private static final SchemaRegistry SCHEMAS = SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_2020_12,
            registry -> registry.schemaRegistryConfig(
                    SchemaRegistryConfig.builder().formatAssertionsEnabled(true).build()));

    public static OpenApi of(Client client) {
        return new OpenApi(client.get("/openapi.json").json());
    }

    /** Validates a value against the named schema. */
    public List<String> violations(String schema, JsonNode value) {
        return violations(Json.object().put("$ref", "#/components/schemas/" + schema), value);
    }

    /** Validates a value against a schema that may refer to the document's components. */
    List<String> violations(JsonNode schema, JsonNode value) {
        ObjectNode root = schema.deepCopy();
        root.set("components", document.get("components"));
        return SCHEMAS.getSchema(root.toString()).validate(value.toString(), InputFormat.JSON).stream()
                .map(Error::toString)
                .toList();
    }

    /** Returns the name of an operation's response schema, or an empty string if it has no named schema. */
    String schemaOf(String method, String path, String contentType) {
        JsonNode content = document.at("/paths/" + path.replace("~", "~0").replace("/", "~1") + "/" + method)
                .path("responses")
                .path("200")
                .path("content")
                .path(contentType);
        JsonNode declared = contentType.equals(Exchange.EVENTS) ? content.path("x-data") : content.path("schema");
        String reference = declared.path("$ref").asText();
        return reference.substring(reference.lastIndexOf('/') + 1);
    }
}
