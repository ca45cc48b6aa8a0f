package dev.pando.http.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.http.endpoints.MapEndpoints;
import dev.pando.http.endpoints.PlainEndpoints;
import dev.pando.http.json.Json;
import dev.pando.http.request.Exchange;
import java.util.Set;

/** Builds a host's OpenAPI document from a member's, so that each route is described once. Stateless. */
final class HostOpenApi {
    /** The member's paths that a host has once, rather than for each group. */
    private static final Set<String> OF_SERVER = Set.of("/metrics", "/openapi.json", "/problems/{name}", "/{file}");

    private static final Set<String> NOT_SHARDED =
            Set.of("#/components/parameters/IdempotencyKey", "#/components/parameters/LastEventId");

    private HostOpenApi() {}

    static byte[] document() {
        ObjectNode document = read("openapi.json");
        ObjectNode ofHost = read("openapi-host.json");
        ObjectNode paths = ofHost.withObject("/paths");
        paths.set(MapEndpoints.KEY_PATH, sharded(document.path("paths").path(MapEndpoints.KEY_PATH)));
        document.path("paths").properties().forEach(path -> {
            if (OF_SERVER.contains(path.getKey())) {
                paths.set(path.getKey(), path.getValue());
            } else {
                paths.set("/groups/{group}" + path.getKey(), inGroup(path.getKey(), path.getValue()));
            }
        });
        document.set("info", ofHost.get("info"));
        document.set("paths", paths);
        ofHost.path("components").properties().forEach(kind -> document.withObject("/components")
                .withObject("/" + kind.getKey())
                .setAll((ObjectNode) kind.getValue()));
        return Json.bytes(document);
    }

    private static JsonNode inGroup(String path, JsonNode operations) {
        for (JsonNode each : operations) {
            ObjectNode operation = (ObjectNode) each;
            operation.withArray("/parameters").insertObject(0).put("$ref", "#/components/parameters/Group");
            if (!path.equals("/")) {
                operation.remove("security");
            }
        }
        return operations;
    }

    /** Returns a copy of a key's operations without sessions and watches. */
    private static JsonNode sharded(JsonNode ofMember) {
        JsonNode operations = ofMember.deepCopy();
        for (JsonNode each : operations) {
            ObjectNode operation = (ObjectNode) each;
            operation.put("operationId", operation.path("operationId").asText() + "OfShardedMap");
            operation.put(
                    "summary", operation.path("summary").asText().replace(" or watch", "") + " of the sharded map");
            JsonNode parameters = operation.path("parameters");
            ArrayNode kept = operation.putArray("parameters");
            for (JsonNode parameter : parameters) {
                if (!NOT_SHARDED.contains(parameter.path("$ref").asText())) {
                    kept.add(parameter);
                }
            }
            if (operation.at("/responses/200") instanceof ObjectNode response
                    && response.withObject("/content").remove(Exchange.EVENTS) != null) {
                response.put("description", "The raw value.");
            }
        }
        return operations;
    }

    private static ObjectNode read(String file) {
        return Json.parseObject(PlainEndpoints.resource(file).orElseThrow());
    }
}
