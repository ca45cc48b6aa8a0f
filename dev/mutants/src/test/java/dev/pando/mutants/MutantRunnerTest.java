package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a sample of the mutants in the full build. {@code dev/mutants/run} runs all of them. */
@Tag("slow")
class MutantRunnerTest {
    private static final Set<String> DOZEN = Set.of(
            "s4-campaigns-under-the-committed-configuration",
            "s5-votes-for-a-log-that-is-behind",
            "s9-leave-is-answered-before-it-commits",
            "s11-term-changes-under-a-leader",
            "s12-vote-leaves-before-it-is-durable",
            "s12-second-vote-in-a-term",
            "s14-hint-becomes-the-match-index",
            "s16-acknowledges-before-it-is-durable",
            "s16-log-is-not-synced",
            "s17-an-election-needs-one-vote-less",
            "s17-half-of-the-voters-commit",
            "s20-replicated-time-restarts");

    /** The rule tests are switched off: they have their own place in the build. */
    private static final RunOptions WITHOUT_RULE_TESTS = new RunOptions(
            EnumSet.of(Detector.EXPLORATION, Detector.SIMULATION), false, false, new Budget(50, 1_500_000, 120));

    private static final RunOptions LAST_CATCH_ONLY =
            new RunOptions(EnumSet.allOf(Detector.class), false, true, Budget.DEFAULT);

    private static final int JOBS = 2;
    private static final String MEDIAN = "return sorted[(size - 1) / 2];";

    @Test
    void aDozenMutantsAreCaught() throws IOException, InterruptedException {
        List<Mutant> mutants = Catalogue.ALL.stream()
                .filter(mutant -> DOZEN.contains(mutant.name()))
                .toList();
        List<Outcome> outcomes;
        try (MutantRunner runner = runner(WITHOUT_RULE_TESTS)) {
            outcomes = runner.runAll(mutants, JOBS, outcome -> {});
        }
        System.out.println(new ResultTable(outcomes).text());
        assertThat(Totals.of(outcomes).caught())
                .as(new ResultTable(outcomes).text())
                .isEqualTo(DOZEN.size());
    }

    @Test
    void noOpMutantSurvives() throws IOException, InterruptedException {
        assertThat(outcomeOf(SourceModule.CORE.edit("membership/Quorum", MEDIAN, MEDIAN))
                        .state())
                .isEqualTo(Outcome.State.SURVIVED);
    }

    @Test
    void mutantOfMissingTextOrFileIsReportedAsOutdated() throws IOException, InterruptedException {
        assertThat(outcomeOf(SourceModule.CORE.edit("membership/Quorum", "return sorted[size];", MEDIAN))
                        .state())
                .isEqualTo(Outcome.State.APPLIES_NO_MORE);
        assertThat(outcomeOf(SourceModule.CORE.edit("membership/Quorums", MEDIAN, MEDIAN))
                        .state())
                .isEqualTo(Outcome.State.APPLIES_NO_MORE);
    }

    @Test
    void mutantWithASyntaxErrorIsReportedAsNotCompiling() throws IOException, InterruptedException {
        assertThat(outcomeOf(SourceModule.CORE.edit("membership/Quorum", MEDIAN, "return sorted[;"))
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
    void recipeHttpAndGroupClientMutantsAreCaughtByTheirRecordedTests() throws IOException, InterruptedException {
        Set<String> names = Set.of(
                "recipe-lock-renewal-ignores-the-token",
                "http-read-token-may-delete",
                "group-client-follows-a-reused-name");
        List<Mutant> mutants = Catalogue.ALL.stream()
                .filter(mutant -> names.contains(mutant.name()))
                .toList();
        try (MutantRunner runner = runner(LAST_CATCH_ONLY)) {
            List<Outcome> outcomes = runner.runAll(mutants, JOBS, outcome -> {});
            assertThat(Totals.of(outcomes).caught())
                    .as(new ResultTable(outcomes).text())
                    .isEqualTo(names.size());
        }
    }

    @Test
    void lastCatchOnlyRunsNoCheckForAnUnrecordedMutant() throws IOException, InterruptedException {
        Mutant mutant = Mutant.of(
                "not-recorded", "Nothing commits.", SourceModule.CORE.edit("membership/Quorum", MEDIAN, "return 0;"));
        try (MutantRunner runner = runner(LAST_CATCH_ONLY)) {
            assertThat(runner.run(mutant)).isEqualTo(new Outcome(mutant, Outcome.State.SURVIVED, Map.of(), ""));
        }
    }
}
