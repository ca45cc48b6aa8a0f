package dev.pando.http.host;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.http.endpoints.MapEndpoints;
import dev.pando.http.endpoints.PlainEndpoints;
import dev.pando.http.endpoints.ServiceOpenApi;
import dev.pando.http.json.Json;
import dev.pando.http.request.Exchange;
import dev.pando.service.tools.JsonService;
import java.util.List;
import java.util.Set;

/** Builds a host's OpenAPI document from a member's, so that each route is described once. Stateless. */
final class HostOpenApi {
    /** The member's paths that a host has once, rather than for each group. */
    private static final Set<String> OF_SERVER = Set.of("/metrics", "/openapi.json", "/problems/{name}", "/{file}");

    private static final Set<String> NOT_SHARDED =
            Set.of("#/components/parameters/IdempotencyKey", "#/components/parameters/LastEventId");

    private HostOpenApi() {}

    static ObjectNode document(List<JsonService> services) {
        ObjectNode document = ServiceOpenApi.document(services);
        ObjectNode ofHost = read("openapi-host.json");
        ObjectNode paths = objectIn(ofHost, "paths");
        paths.set(MapEndpoints.KEY_PATH, sharded(document.path("paths").path(MapEndpoints.KEY_PATH)));
        Json.forEachField(document.path("paths"), (path, item) -> {
            if (OF_SERVER.contains(path)) {
                paths.set(path, item);
            } else {
                paths.set("/groups/{group}" + path, inGroup(path, item));
            }
        });
        document.set("info", ofHost.get("info"));
        document.set("paths", paths);
        ObjectNode components = objectIn(document, "components");
        Json.forEachField(ofHost.path("components"), (kind, added) -> {
            objectIn(components, kind).setAll((ObjectNode) added);
        });
        return document;
    }

    /** Returns the object in a field, which is added if it is missing. */
    private static ObjectNode objectIn(ObjectNode parent, String field) {
        return parent.get(field) instanceof ObjectNode child ? child : parent.putObject(field);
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
                    && objectIn(response, "content").remove(Exchange.EVENTS) != null) {
                response.put("description", "The raw value.");
            }
        }
        return operations;
    }

    private static ObjectNode read(String file) {
        return Json.parseObject(PlainEndpoints.resource(file).orElseThrow());
    }
}
