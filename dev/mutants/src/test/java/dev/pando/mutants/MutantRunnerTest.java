package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the runner's verdicts, with a real compiler and real workers. {@code dev/mutants/run} runs the catalogue. */
@Tag("slow")
class MutantRunnerTest {
    private static final RunOptions LAST_CATCH_ONLY =
            new RunOptions(EnumSet.allOf(Detector.class), false, true, Budget.DEFAULT);

    private static final String MEDIAN = "return sorted[(size - 1) / 2];";

    @Test
    void noOpMutantSurvives() throws IOException, InterruptedException {
        assertThat(outcomeOf(SourceModule.CORE.edit("configuration/Quorum", MEDIAN, MEDIAN))
                        .state())
                .isEqualTo(Outcome.State.SURVIVED);
    }

    @Test
    void mutantOfMissingTextOrFileIsReportedAsOutdated() throws IOException, InterruptedException {
        assertThat(outcomeOf(SourceModule.CORE.edit("configuration/Quorum", "return sorted[size];", MEDIAN))
                        .state())
                .isEqualTo(Outcome.State.APPLIES_NO_MORE);
        assertThat(outcomeOf(SourceModule.CORE.edit("membership/Quorums", MEDIAN, MEDIAN))
                        .state())
                .isEqualTo(Outcome.State.APPLIES_NO_MORE);
    }

    @Test
    void mutantWithASyntaxErrorIsReportedAsNotCompiling() throws IOException, InterruptedException {
        assertThat(outcomeOf(SourceModule.CORE.edit("configuration/Quorum", MEDIAN, "return sorted[;"))
                        .state())
                .isEqualTo(Outcome.State.DOES_NOT_COMPILE);
    }

    private static Outcome outcomeOf(Edit edit) throws IOException, InterruptedException {
        RunOptions oneSeed = new RunOptions(Set.of(Detector.SIMULATION), false, false, new Budget(1, 1, 60));
        try (MutantRunner runner = runner(oneSeed)) {
            return runner.run(Mutant.of("s17-tried", "Whatever the test wants.", edit));
        }
    }

    private static MutantRunner runner(RunOptions options) throws IOException {
        return new MutantRunner(Project.ROOT, System.getProperty("java.class.path", ""), options);
    }

    @Test
    void mutantIsCaughtByItsRecordedTest() throws IOException, InterruptedException {
        Mutant mutant = Catalogue.ALL.stream()
                .filter(each -> each.name().equals("recipe-lock-renewal-ignores-the-token"))
                .findFirst()
                .orElseThrow();
        try (MutantRunner runner = runner(LAST_CATCH_ONLY)) {
            List<Outcome> outcomes = runner.runAll(List.of(mutant), 1, () -> true, outcome -> {});

            assertThat(outcomes).extracting(Outcome::caughtBy).containsExactly(Detector.RULE_TESTS);
        }
    }

    @Test
    void lastCatchOnlyRunsNoCheckForAnUnrecordedMutant() throws IOException, InterruptedException {
        Mutant mutant = Mutant.of(
                "not-recorded",
                "Nothing commits.",
                SourceModule.CORE.edit("configuration/Quorum", MEDIAN, "return 0;"));
        try (MutantRunner runner = runner(LAST_CATCH_ONLY)) {
            assertThat(runner.run(mutant)).isEqualTo(new Outcome(mutant, Outcome.State.SURVIVED, Map.of(), ""));
        }
    }
}
