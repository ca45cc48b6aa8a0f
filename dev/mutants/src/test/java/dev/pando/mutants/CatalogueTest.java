package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks the catalogue and its recorded catches without compiling or running a mutant. */
class CatalogueTest {
    /** Bugs of Pando's own that simulation found (docs/internals/testing.md). */
    private static final Set<String> FOUND_IN_PANDO =
            Set.of("P3", "P4", "P5", "P6", "P7", "P13", "P15", "P18", "P19", "P20");

    private static final int SAFETY_ROWS = 28;
    private static final int LIVENESS_ROWS = 10;

    private static final MutantCompiler COMPILER =
            new MutantCompiler(Project.ROOT, System.getProperty("java.class.path", ""));

    @Test
    void everyMutantApplies() throws IOException {
        Map<String, String> outdated = new TreeMap<>();
        for (Mutant mutant : Catalogue.ALL) {
            try {
                assertThat(COMPILER.editedSources(mutant)).as(mutant.name()).isNotEmpty();
            } catch (UnusableMutantException e) {
                outdated.put(mutant.name(), e.getMessage());
            }
        }
        assertThat(outdated).isEmpty();
    }

    @Test
    void everyRecordedCatchNamesAMutantAndOneOfItsDetectors() throws IOException {
        Map<String, Mutant> byName = Catalogue.ALL.stream().collect(Collectors.toMap(Mutant::name, mutant -> mutant));

        assertThat(LastCatches.read(Project.ROOT).byName())
                .allSatisfy((name, last) -> assertThat(byName.get(name))
                        .as(name)
                        .isNotNull()
                        .satisfies(mutant -> assertThat(mutant.detectors()).contains(last.detector())));
    }

    /** Without a record, the runner searches all detectors for a catch, which takes minutes for each mutant. */
    @Test
    void everyMutantHasARecordedCatchWhoseTestExists() throws IOException {
        LastCatches catches = LastCatches.read(Project.ROOT);

        assertThat(Catalogue.ALL)
                .filteredOn(mutant -> !isRunnable(catches.of(mutant), mutant))
                .extracting(Mutant::name)
                .as("mutants to run with dev/mutants/run --only NAME --remember")
                .isEmpty();
    }

    private static boolean isRunnable(Catch last, Mutant mutant) {
        if (last == null) {
            return false;
        }
        if (!last.detector().isTests()) {
            return true;
        }
        Collection<SourceModule> modules =
                last.detector() == Detector.SCENARIOS ? SourceModule.WITH_SCENARIOS : mutant.modules();
        String topLevelClass = last.place().replaceFirst("\\$.*", "");
        String source = "src/test/java/" + topLevelClass.replace('.', '/') + ".java";
        return modules.stream()
                .anyMatch(module -> Files.exists(module.directory(Project.ROOT).resolve(source)));
    }

    /** The runner checks this share only in a run of all mutants, because a part could miss it by chance. */
    @Test
    void mostSimulatedMutantsAreRecordedAsCaughtWithoutTheRuleTests() throws IOException {
        LastCatches catches = LastCatches.read(Project.ROOT);
        List<Mutant> simulated = Catalogue.ALL.stream()
                .filter(mutant -> mutant.detectors().contains(Detector.SIMULATION))
                .toList();
        long withoutRuleTests = simulated.stream()
                .map(catches::of)
                .filter(last -> last != null && last.detector() != Detector.RULE_TESTS)
                .count();

        assertThat(100.0 * withoutRuleTests / simulated.size())
                .isGreaterThanOrEqualTo(Totals.LEAST_PERCENT_WITHOUT_RULE_TESTS);
    }

    @Test
    void everyRowHasAMutant() {
        TreeSet<String> expected = new TreeSet<>();
        IntStream.rangeClosed(1, SAFETY_ROWS).forEach(row -> expected.add("S" + row));
        IntStream.rangeClosed(1, LIVENESS_ROWS).forEach(row -> expected.add("L" + row));
        expected.addAll(FOUND_IN_PANDO);
        TreeSet<String> present = new TreeSet<>();
        Catalogue.ALL.forEach(mutant -> present.addAll(mutant.rows()));
        assertThat(present).isEqualTo(expected);
    }

    @Test
    void mutantNamesAreUnique() {
        Map<String, Integer> count = new TreeMap<>();
        Catalogue.ALL.forEach(mutant -> count.merge(mutant.name(), 1, Integer::sum));
        assertThat(count.values()).containsOnly(1);
    }
}
