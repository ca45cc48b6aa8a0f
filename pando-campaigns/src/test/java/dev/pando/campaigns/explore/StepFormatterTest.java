package dev.pando.campaigns.explore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The model explorer prints a counterexample as a script that pando-core's {@code ScenarioTest} can replay. This test
 * keeps their syntax equal: it formats an election, and finds the same lines in one of that test's scripts.
 */
final class StepFormatterTest {
    private static final Path REPLAYED = Path.of("../pando-core/src/test/resources/scenarios/explored/election.txt");
    private static final int MEMBERS = 3;
    private static final int ELECTION_STEPS = 12;

    @Test
    void formattedStepsMatchTheirReplayInTheScenarioRunner() throws IOException {
        assertThat(Files.readAllLines(REPLAYED))
                .containsSubsequence(election().lines().toList());
    }

    /** Always takes the last possible step, which elects C and commits its first entry. */
    static String election() {
        ClusterModel model = new ClusterModel(NamedBounds.PRE_VOTES.bounds());
        StepFormatter formatter = new StepFormatter(model);
        World world = new World(MEMBERS);
        World next = new World(MEMBERS);
        model.start(world);
        String[] steps = new String[ELECTION_STEPS];
        for (int i = 0; i < steps.length; i++) {
            int number = i;

            // Each possible step overwrites the result of the one before, so the last one remains.
            model.successors.forEach(world, (actor, action, step, position, used) -> {
                model.take(world, actor, step, position, used, next);
                steps[number] = formatter.of(actor, action, step);
            });
            world.set(next);
        }
        return formatter.setUp() + String.join("\n", steps);
    }
}
