package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.pando.Host;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.request.Route;
import dev.pando.http.request.RouteRules;
import dev.pando.http.request.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the OpenAPI document matches the server. */
@Tag("real-clock")
@Tag("extended")
class OpenApiTest {
    private static Member member;
    private static HttpServer server;
    private static OpenApi api;

    @BeforeAll
    static void start() {
        member = Raft.options().ephemeral().start(":0");
        server = HttpServer.start(member, ":0");
        api = OpenApi.of(new Client(server));
    }

    @AfterAll
    static void stop() {
        server.close();
        member.close();
    }

    /** Also compares each route's query parameters and whether it needs a token. */
    @Test
    void documentListsExactlyTheServedRoutes() {
        assertDescribes(api, server.routes());
    }

    @Test
    void aHostsDocumentHasItsOwnRoutesAndThoseOfItsGroups() {
        try (Host host = Raft.options().ephemeral().host(":0", group -> Raft.options());
                HttpServer ofHost = HttpServer.start(host, ":0")) {
            List<Route> routes = new ArrayList<>(ofHost.routes());
            for (Route route : server.routes()) {
                if (!route.path().matches("/(metrics|openapi.json|problems/.*|\\{file})")) {
                    String path = "/groups/{group}" + route.path();
                    Rule rule = route.path().equals("/") ? null : RouteRules.of("GET", "/status");
                    routes.add(new Route(route.method(), path, rule, route.query(), route.endpoint()));
                }
            }
            OpenApi described = OpenApi.of(new Client(ofHost));

            assertDescribes(described, routes);
            assertReferencesExist(described);
            assertSuitsGenerators(described);
            assertThat(described.document().findValuesAsText("operationId")).doesNotHaveDuplicates();
            assertThat(described.document().at("/paths/~1map~1{key}").toString())
                    .doesNotContain("Idempotency", "LastEventId", "event-stream");
        }
    }

    private static void assertDescribes(OpenApi api, List<Route> routes) {
        Map<String, String> served = new TreeMap<>();
        for (Route route : routes) {
            served.put(
                    route.method() + " " + route.path(),
                    new TreeSet<>(route.query()) + (route.isOpen() ? " open" : ""));
        }
        Map<String, String> described = new TreeMap<>();
        api.document()
                .get("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .properties()
                        .forEach(operation -> described.put(
                                operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
                                queryOf(api, operation.getValue())
                                        + (operation.getValue().has("security") ? " open" : ""))));

        assertThat(described).isEqualTo(served);
    }

    private static Set<String> queryOf(OpenApi api, JsonNode operation) {
        Set<String> names = new TreeSet<>();
        operation.path("parameters").forEach(each -> {
            JsonNode parameter = each.has("$ref")
                    ? api.document().at(each.get("$ref").asText().substring(1))
                    : each;
            if (parameter.path("in").asText().equals("query")) {
                names.add(parameter.get("name").asText());
            }
        });
        return names;
    }

    @Test
    void everyReferenceResolves() {
        assertReferencesExist(api);
    }

    private static void assertReferencesExist(OpenApi api) {
        List<String> missing = new ArrayList<>();
        walk(api.document(), node -> {
            String reference = node.path("$ref").asText();
            if (!reference.isEmpty()
                    && api.document().at(reference.substring(1)).isMissingNode()) {
                missing.add(reference);
            }
        });

        assertThat(missing).isEmpty();
    }

    @Test
    void schemasAvoidWhatGeneratorsMistranslate() {
        assertSuitsGenerators(api);
    }

    /** Every value has a type, and no alternative other than null. */
    private static void assertSuitsGenerators(OpenApi api) {
        List<JsonNode> schemas = new ArrayList<>(api.document().findValues("schema"));
        walk(api.document(), node -> node.path("properties").forEach(schemas::add));
        schemas.removeIf(JsonNode::isEmpty); // any JSON, such as the result of an unknown service
        assertThat(schemas).allMatch(schema -> schema.has("type") || schema.has("$ref") || schema.has("anyOf"));
        assertThat(api.document().findValues("oneOf")).isEmpty();
        assertThat(api.document().findValues("anyOf"))
                .allMatch(
                        each -> each.size() == 2 && each.at("/1/type").asText().equals("null"));
    }

    private static void walk(JsonNode node, Consumer<JsonNode> visit) {
        visit.accept(node);
        node.forEach(child -> walk(child, visit));
    }

    @Test
    void schemasAreValidJsonSchema() {
        SchemaRegistry registry = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
        var schemaOfSchemas = registry.getSchema(SchemaLocation.of("https://json-schema.org/draft/2020-12/schema"));

        assertThat(api.document().at("/components/schemas"))
                .isNotEmpty()
                .allSatisfy(schema -> assertThat(schemaOfSchemas.validate(schema.toString(), InputFormat.JSON))
                        .isEmpty());
    }

    @Test
    void errorResponseMatchesTheProblemSchema() {
        JsonNode problem = new Client(server).get("/members/x").json();

        assertThat(api.violations("Problem", problem)).isEmpty();
    }
}
