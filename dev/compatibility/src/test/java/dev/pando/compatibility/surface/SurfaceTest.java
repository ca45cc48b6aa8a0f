package dev.pando.compatibility.surface;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.surface.Surface.Category;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SurfaceTest {
    private static final String OPEN_API = """
            {"paths": {"/things/{id}": {"get": {
              "parameters": [{"name": "id", "in": "path"}, {"name": "limit", "in": "query", "required": false}],
              "responses": {"200": {"content": {"application/json": {"schema": {"$ref": "#/schemas/Thing"}}}}}}}},
             "schemas": {"Thing": {"oneOf": [{"properties": {
               "state": {"enum": ["on", "off"]}, "parts": {"items": {"$ref": "#/schemas/Thing"}}}}]}}}
            """;

    private static final String SCRAPE = """
            # HELP pando_lag Entries behind.
            # TYPE pando_lag gauge
            pando_lag{member="a",peer="b"} 1.0
            """;

    private final Surface released = surfaceWithEveryCategory();
    private final Surface later = surfaceWithEveryCategory();

    @Test
    void reportsAMissingItemButNotANewOne() {
        released.add(Category.CLI, "pando start --old");
        later.add(Category.CLI, "pando start --new");

        assertThat(released.breaksIn(later)).containsExactly("missing CLI item: pando start --old");
    }

    @Test
    void reportsACategoryOfWhichTheReleaseHasNothing() {
        assertThat(new Surface().breaksIn(later))
                .hasSameSizeAs(Category.values())
                .contains("no CLI item was found in the release");
    }

    @Test
    void reportsFailuresOfEitherBuild() {
        released.fail("a");
        later.fail("b");

        assertThat(released.breaksIn(later)).containsExactly("in the release, a", "b");
    }

    @Test
    void reportsANewRequirementOnlyOfAReleasedCommand() {
        released.add(Category.CLI, "pando start");
        released.require(Category.CLI, "pando start", "--data");
        released.require(Category.CLI, "pando start", "--listen");
        later.add(Category.CLI, "pando start");
        later.require(Category.CLI, "pando start", "--data");
        later.require(Category.CLI, "pando start", "--name");
        later.require(Category.CLI, "pando new", "--name");

        assertThat(released.breaksIn(later)).containsExactly("pando start now requires --name");
    }

    @Test
    void reportsJsonFieldsThatMoveOrChangeTheirType() throws IOException {
        released.addJson(Category.CLI_JSON, "status", Json.parse("{\"term\": 1, \"members\": [{\"lag\": 0}]}"));
        later.addJson(Category.CLI_JSON, "status", Json.parse("{\"term\": \"1\", \"members\": [{}], \"lag\": 0}"));

        assertThat(released.breaksIn(later))
                .containsExactly(
                        "missing CLI JSON field: status: .members[].lag",
                        "changed CLI JSON field: status: .term was [number], is [string]");
    }

    @Test
    void ignoresNullsAndMemberIdsInJson() throws IOException {
        String json = "{\"a\": %s, \"b\": %s, \"addresses\": {\"%s\": \"host\"}}";
        released.addJson(Category.HTTP, "events", Json.parse(json.formatted(1, null, "a".repeat(32))));
        later.addJson(Category.HTTP, "events", Json.parse(json.formatted(null, 1, "b".repeat(32))));

        assertThat(released.breaksIn(later)).isEmpty();
    }

    @Test
    void reportsChangedParametersAndEnumValuesOfARoute() throws IOException {
        OpenApi.add(Json.parse(OPEN_API), released);
        OpenApi.add(
                Json.parse(OPEN_API.replace("\"off\"", "\"down\"")
                        .replace("limit", "max")
                        .replace("false", "true")),
                later);

        assertThat(released.breaksIn(later))
                .containsExactly(
                        "missing OpenAPI item: GET /things/{} query limit",
                        "missing OpenAPI item: GET /things/{} response 200 application/json body.state = \"off\"",
                        "GET /things/{} now requires query max");
    }

    @Test
    void reportsAMovedRoute() throws IOException {
        OpenApi.add(Json.parse(OPEN_API), released);
        OpenApi.add(Json.parse(OPEN_API.replace("/things", "/items")), later);

        assertThat(released.breaksIn(later)).contains("missing OpenAPI item: GET /things/{}");
    }

    @Test
    void acceptsRenamedSchemasAndPathParameters() throws IOException {
        OpenApi.add(Json.parse(OPEN_API), released);
        OpenApi.add(Json.parse(OPEN_API.replace("Thing", "Item").replace("id", "key")), later);

        assertThat(released.breaksIn(later)).isEmpty();
    }

    @Test
    void reportsAMetricsTypeAndLabelsButNotItsHelpOrValues() {
        Metrics.add(SCRAPE, released);
        Metrics.add(
                SCRAPE.replace("gauge", "counter")
                        .replace("peer=", "other=")
                        .replace("behind", "late")
                        .replace("1.0", "2.0"),
                later);

        assertThat(released.breaksIn(later))
                .containsExactly(
                        "changed metric item: pando_lag was [gauge], is [counter]",
                        "missing metric item: pando_lag label peer");
    }

    private static Surface surfaceWithEveryCategory() {
        Surface surface = new Surface();
        for (Category category : Category.values()) {
            surface.add(category, "unchanged");
        }
        return surface;
    }
}
