package dev.pando.testkit.explore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Keeps the syntax of counterexamples equal to that of the scripts that pando-core's {@code ScenarioTest} runs. */
final class StepFormatterTest {
    private static final Path REPLAYED = Path.of("../pando-core/src/test/resources/scenarios/explored/election.txt");

    @Test
    void formattedStepsMatchTheirReplayInTheScenarioRunner() throws IOException {
        assertThat(Files.readAllLines(REPLAYED))
                .containsSubsequence(election().lines().toList());
    }

    /** Always takes the last possible step, which elects C and commits its first entry. */
    static String election() {
        ClusterModel model = new ClusterModel(NamedBounds.PRE_VOTES.bounds());
        StepFormatter formatter = new StepFormatter(model);
        World world = new World(3);
        World next = new World(3);
        model.start(world);
        String[] steps = new String[12];
        for (int i = 0; i < steps.length; i++) {
            int number = i;
            model.successors.forEach(world, (actor, action, step, position, used) -> {
                model.take(world, actor, step, position, used, next);
                steps[number] = formatter.of(actor, action, step);
            });
            world.set(next);
        }
        return formatter.setUp() + String.join("\n", steps);
    }
}
