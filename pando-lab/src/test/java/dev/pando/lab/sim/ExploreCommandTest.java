package dev.pando.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.Cli;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ExploreCommandTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    @Test
    void namedBoundIsExploredExhaustively() {
        assertThat(cli.run("explore", "pre-votes", "--json")).isZero();
        JsonNode result = Json.parse(cli.out());
        assertThat(result.get("name").asText()).isEqualTo("pre-votes");
        assertThat(result.get("states").asLong()).isGreaterThan(1_000);
        assertThat(result.get("exhaustive").asBoolean()).isTrue();
    }

    @Test
    void listNamesTheBoundsAndMarksSlowOnes() {
        assertThat(cli.run("explore", "--list")).isZero();
        assertThat(cli.out().lines()).contains("pre-votes", "figure-3-7", "crash-and-loss  (takes minutes)");
    }

    @Test
    void unknownBoundIsRejectedWithTheValidNames() {
        assertThat(cli.run("explore", "nonsense")).isEqualTo(2);
        assertThat(cli.err()).contains("unknown bound 'nonsense'; expected one of: [repetition, pre-votes");
    }
}
