package dev.pando.compatibility.surface;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.pando.compatibility.harness.Http;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.surface.Surface.Category;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Set;

/** Calls the HTTP routes of a running member or host and collects the fields of the responses. */
final class HttpTour {
    private static final String CONTENT_TYPE = "Content-Type";
    private static final String JSON = "application/json";

    /** Events of other types depend on timing. The OpenAPI document covers their fields. */
    private static final Set<String> CERTAIN_EVENTS = Set.of("roster", "term");

    private final Http http;
    private final Surface surface;

    HttpTour(Http http, Surface surface) {
        this.http = http;
        this.surface = surface;
    }

    /** Collects the OpenAPI document, and calls each GET route in it that has no path parameter. */
    void visitDocumentedRoutes() throws IOException, InterruptedException {
        JsonNode document = http.getJson("/openapi.json");
        OpenApi.add(document, surface);
        for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
            if (path.getValue().has("get") && !path.getKey().contains("{")) {
                surface.add(
                        Category.HTTP,
                        "GET " + path.getKey() + " status",
                        Integer.toString(http.status(path.getKey())));
            }
        }
    }

    /** For the leader of a cluster with a raw log and other members. */
    void visitLog() throws IOException, InterruptedException {
        call(200, "POST /log", "", "{\"payload\": \"text\"}", CONTENT_TYPE, JSON);
        call(200, "POST /log", "", "{\"payloadBase64\": \"/wA=\"}\n", CONTENT_TYPE, "application/x-ndjson");
        call(400, "POST /log", "", "{\"payload\": \"text\"}\nnot JSON\n", CONTENT_TYPE, "application/x-ndjson");
        call(200, "GET /log", "", "");
        firstEvent("/log?from=1");
        String session = call(200, "POST /sessions", "", "").path("session").asText();
        call(200, "PUT /sessions/{}", session, "");
        call(
                200,
                "POST /log",
                "",
                "bytes",
                CONTENT_TYPE,
                "application/octet-stream",
                "Idempotency-Key",
                session + "/1");
        call(200, "GET /health/live", "", "");
        call(200, "GET /health/ready", "", "");
        call(200, "GET /problems/{}", "not-found", "");
        call(200, "GET /status", "", "");
        firstEvent("/status");
        for (JsonNode event : Json.parseAll(http.get("/events"))) {
            String type = event.path("type").asText();
            if (CERTAIN_EVENTS.contains(type)) {
                surface.addJson(Category.HTTP, "GET /events, type " + type, event);
            }
        }
        visitMetrics();
    }

    /** Makes the member {@code self} the leader, and demotes and removes the voter {@code other}. */
    void visitMembership(String self, String other) throws IOException, InterruptedException {
        call(200, "POST /leadership", "", "{\"to\": \"" + self + "\"}", CONTENT_TYPE, JSON);
        call(200, "GET /members", "", "");
        call(200, "GET /members/{}", other, "");
        call(200, "POST /reconfiguration", "", "{\"demote\": [\"" + other + "\"]}", CONTENT_TYPE, JSON);
        call(204, "DELETE /members/{}", other, "");
    }

    /** For a member with a map. */
    void visitMap() throws IOException, InterruptedException {
        call(200, "PUT /map/{}", "key?ttlMs=3600000", "value");
        call(412, "PUT /map/{}", "key", "value", "If-None-Match", "*");
        call(200, "GET /map/{}", "key", "");
        firstEvent("/map/key");
        call(200, "GET /map", "", "");
        call(200, "GET /status", "", "");
        call(204, "DELETE /map/{}", "key", "");
        call(404, "GET /map/{}", "key", "");
    }

    /** For a host with a sharded map whose only shard is {@code group}. */
    void visitHost(String group) throws IOException, InterruptedException {
        visitDocumentedRoutes();
        call(200, "PUT /map/{}", "other", "value");
        call(200, "GET /map/{}", "other", "");
        call(204, "DELETE /map/{}", "other", "");
        call(200, "GET /status", "", "");
        call(200, "GET /health/ready", "", "");
        call(200, "GET /groups", "", "");
        call(200, "GET /groups/{}", group, "");
        call(404, "GET /groups/{}", "unknown", "");
        call(200, "GET /groups/{}/keys", group, "");
        call(200, "GET /groups/{}/members", group, "");
        visitMetrics();
    }

    /** For a host of a fleet with an ended operation, and a replica of {@code group} whose map has a quota. */
    void visitFleet(String group) throws IOException, InterruptedException {
        call(200, "GET /fleet", "", "");
        call(200, "GET /groups/{}/quota", group, "");
        visitMetrics();
    }

    void visitMetrics() throws IOException, InterruptedException {
        Metrics.add(http.get("/metrics"), surface);
    }

    /** Like {@link #call}, with a JSON body. */
    JsonNode json(int expectedStatus, String route, String parameter, String body)
            throws IOException, InterruptedException {
        return call(expectedStatus, route, parameter, body, CONTENT_TYPE, JSON);
    }

    /** Sends a request to a route, with {@code parameter} in place of "{}". Returns the last object of the response. */
    JsonNode call(int expectedStatus, String route, String parameter, String body, String... headers)
            throws IOException, InterruptedException {
        String[] methodAndPath = route.split(" ", 2);
        HttpResponse<String> response =
                http.send(methodAndPath[0], methodAndPath[1].replace("{}", parameter), body, headers);
        JsonNode last = MissingNode.getInstance();
        if (response.statusCode() != expectedStatus) {
            surface.fail(route + " returned " + response.statusCode() + " instead of " + expectedStatus);
            return last;
        }
        String source = route + " " + expectedStatus;
        surface.add(Category.HTTP, source);
        if (response.headers().firstValue(CONTENT_TYPE).orElse("").contains("json")) {
            for (JsonNode object : Json.parseAll(response.body())) {
                surface.addJson(Category.HTTP, source, object);
                last = object;
            }
        }
        if (expectedStatus >= 400) { // clients tell errors apart by their type
            surface.add(Category.HTTP, source + " problem " + last.path("type"));
        }
        return last;
    }

    private void firstEvent(String path) throws IOException, InterruptedException {
        surface.addJson(Category.HTTP, "GET " + path + " as events", Json.parse(http.firstEvent(path)));
    }
}
