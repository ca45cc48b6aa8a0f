package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.endpoints.SessionEndpoints;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that all write routes treat JSON and {@code Idempotency-Key} alike. The routes come from the server, and their
 * bodies from its OpenAPI document, so a new route is covered automatically. A body is a template: it has single
 * quotes, and {@code #} in place of each integer.
 */
@Tag("slow")
@Tag("real-clock")
final class UniformRoutesTest {
    /** A well-formed id that no member has. */
    private static final String NO_MEMBER = "1".repeat(32);

    /** The templates that cannot be generated, because their fields depend on each other. */
    private static final Map<String, String> BODIES = Map.of(
            "/log", "{'payload': 'x'}",
            "/queues/{name}/offer", "{'payload': 'x'}",
            "/leadership", "{'to': '" + NO_MEMBER + "'}",
            "/reconfiguration", "{'remove': ['" + NO_MEMBER + "'], 'ifRosterIndex': #}",
            "/transaction", "{'if': [{'key': 'k', 'version': #}], 'put': [{'key': 'k', 'value': '', 'ttlMs': #}]}");

    private final RecipeServer served = new RecipeServer(RecipeServer.OPTIONS);
    /** A member without state machines, for the raw appends of {@code POST /log}. */
    private final Member plain = Raft.options().ephemeral().start(":0");

    private final HttpServer ofPlain = HttpServer.start(plain, ":0");
    private final JsonNode api = OpenApi.of(served.client).document();

    @AfterEach
    void close() {
        served.close();
        ofPlain.close();
        plain.close();
    }

    private static List<Route> writes(HttpServer server) {
        return server.routes().stream()
                .filter(route -> !route.method().equals("GET"))
                .filter(route -> !route.path().startsWith("/services/")) // see ServiceRoutesTest
                .toList();
    }

    private JsonNode operation(Route route) {
        return api.path("paths").path(route.path()).path(route.method().toLowerCase(Locale.ROOT));
    }

    private JsonNode resolved(JsonNode node) {
        return node.has("$ref") ? api.at(node.get("$ref").asText().substring(1)) : node;
    }

    /** Returns a body with all fields, or an empty string if the route reads no JSON. */
    private String body(Route route) {
        JsonNode content = resolved(operation(route).path("requestBody")).path("content");
        if (!content.has(Exchange.JSON)) {
            return "";
        }
        List<String> fields = new ArrayList<>();
        JsonNode schema = resolved(content.path(Exchange.JSON).path("schema"));
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            String type = resolved(field.getValue()).findValues("type").toString();
            fields.add("'" + field.getKey() + "': " + sampleValue(type));
        }
        return BODIES.getOrDefault(route.path(), "{" + String.join(", ", fields) + "}");
    }

    private static String sampleValue(String type) {
        if (type.contains("integer")) {
            return "#";
        }
        return type.contains("boolean") ? "false" : "'x'";
    }

    private Client client(Route route) {
        return route.path().equals("/log") ? new Client(ofPlain) : served.client;
    }

    private static String path(Route route) {
        return route.path()
                .replace("/counters/{name}", "/counters/visits")
                .replace("{id}", NO_MEMBER)
                .replaceAll("\\{.*}", "jobs");
    }

    private Client.Response send(Route route, String body, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.addAll(List.of("Content-Type", Exchange.JSON));
        String json = body.replace("#", "100").replace('\'', '"');
        return client(route).send(route.method(), path(route), json, all.toArray(String[]::new));
    }

    @Test
    void everyIntegerFieldAcceptsTheSameForms() {
        int fields = 0;
        for (Route route : writes(served.server)) {
            String body = body(route);
            for (int at = body.indexOf('#'); at >= 0; at = body.indexOf('#', at + 1)) {
                fields++;
                String format = body.substring(0, at) + "%s" + body.substring(at + 1);
                assertIntegerForms(route, format);
            }
        }
        assertThat(fields).as("integer fields that were found and tried").isGreaterThan(25);
    }

    /** @param format a body with {@code %s} in place of the integer to vary */
    private void assertIntegerForms(Route route, String format) {
        for (String valid : List.of("100.0", "1e2", "'100'")) {
            Client.Response response = send(route, format.formatted(valid));
            assertThat(response.text()).as("%s %s", route.path(), valid).doesNotContain("integer", "JSON");
            assertThat(response.status()).isNotEqualTo(500);
        }
        for (String invalid : List.of(
                "100.5",
                "100.00000000000000001",
                "9223372036854775808.0",
                "1e999999999",
                "1e-999999999",
                "1e99999999999",
                "'1e2'",
                "true",
                "[100]")) {
            assertThat(send(route, format.formatted(invalid)).status())
                    .as("%s %s", route.path(), format.formatted(invalid))
                    .isEqualTo(400);
        }
    }

    @Test
    void integerWithAFractionOfZeroKeepsAllItsDigits() {
        JsonNode sum = served.client
                .postJson("/counters/visits/add", "{\"delta\": 9007199254740993.0}")
                .json();

        assertThat(sum.path("valueText").asText()).isEqualTo("9007199254740993");
    }

    @Test
    void everyJsonBodyRejectsDuplicateAndUnknownFieldsAndTrailingText() {
        for (Route route : writes(served.server)) {
            String body = body(route);
            if (body.isEmpty()) {
                continue;
            }
            String unclosed = body.substring(0, body.length() - 1);
            String duplicate = unclosed + ", " + body.substring(1);
            assertThat(send(route, duplicate).text()).as(route.path()).contains("Duplicate field");
            for (String invalid :
                    List.of(duplicate, unclosed + ", 'other': 1}", body + "{}", "[" + body + "]", unclosed)) {
                assertThat(send(route, invalid).status())
                        .as("%s %s", route.path(), invalid)
                        .isEqualTo(400);
            }
        }
    }

    @Test
    void everyWriteUsesItsKeyOrRejectsItAsTheDocumentStates() {
        for (Route route : writes(served.server)) {
            Member member = route.path().equals("/log") ? plain : served.member;
            String session =
                    member.openClientSession(Duration.ofHours(1)).join().id();
            String[] key = {SessionEndpoints.HEADER, session + "/1"};

            Client.Response first = send(route, body(route), key);

            // No request has an empty payload, so this is true exactly if the request has used number 1.
            boolean isUsed = member.clientSession(session)
                    .isReused(1, List.of(new byte[0]))
                    .join();
            boolean isDocumented = operation(route).toString().contains("IdempotencyKey");
            assertThat(isUsed).as("%s %s", route.path(), first.text()).isEqualTo(isDocumented);
            assertThat(send(route, body(route), key).text()).as(route.path()).isEqualTo(first.text());
            if (!isUsed) {
                assertThat(first.status()).as(route.path()).isEqualTo(400);
                assertThat(first.text()).contains(SessionEndpoints.HEADER);
            }
        }
    }

    @Test
    void hostIgnoresNoKey(@TempDir Path dir) {
        try (ServedHosts hosts = new ServedHosts(dir, 1, 1)) {
            String session = hosts.create("g", 0)
                    .openClientSession(Duration.ofHours(1))
                    .join()
                    .id();
            String[] key = {SessionEndpoints.HEADER, session + "/1"};
            Client client = hosts.client(0);

            for (Route route : writes(hosts.server(0))) {
                assertThat(client.send(route.method(), path(route), "", key).text())
                        .containsAnyOf(SessionEndpoints.HEADER, "sessions belong to the key's group");
            }
            assertThat(client.send("DELETE", "/groups/g/quota", "", key).status())
                    .isEqualTo(400);
            assertThat(client.send("PUT", "/groups/g/map/k", "v", key).status()).isEqualTo(200);
        }
    }
}
