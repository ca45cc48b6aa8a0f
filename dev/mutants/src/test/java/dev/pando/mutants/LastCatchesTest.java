package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LastCatchesTest {
    private static final Mutant FIRST = Catalogue.ALL.get(0);
    private static final Mutant SECOND = Catalogue.ALL.get(1);
    private static final Mutant THIRD = Catalogue.ALL.get(2);
    private static final Catch SCENARIO = new Catch(Detector.SCENARIOS, "some.OneTest");

    @TempDir
    private Path root;

    @BeforeEach
    void createProject() throws IOException {
        Files.createDirectories(root.resolve("dev/mutants"));
    }

    @Test
    void lookupReturnsTheRecordedCatchOrNull() {
        LastCatches catches = new LastCatches(Map.of(FIRST.name(), SCENARIO));

        assertThat(catches.of(FIRST)).isEqualTo(SCENARIO);
        assertThat(catches.of(SECOND)).isNull();
    }

    @Test
    void updatedCatchesRoundTripThroughTheFile() throws IOException {
        LastCatches before = new LastCatches(Map.of(FIRST.name(), SCENARIO, SECOND.name(), SCENARIO));
        List<Outcome> outcomes = List.of(
                new Outcome(SECOND, Outcome.State.SURVIVED, Map.of(), ""),
                new Outcome(
                        THIRD,
                        Outcome.State.CAUGHT,
                        Map.of(
                                Detector.EXPLORATION, finding(Finding.Kind.NOTHING),
                                Detector.SIMULATION, finding(Finding.Kind.CAUGHT)),
                        ""));

        before.with(outcomes).write(root);

        assertThat(Files.readAllLines(root.resolve(LastCatches.FILE)))
                .containsExactlyInAnyOrder(
                        FIRST.name() + ": scenarios: some.OneTest", THIRD.name() + ": simulation: 17");
        assertThat(LastCatches.read(root))
                .isEqualTo(new LastCatches(
                        Map.of(FIRST.name(), SCENARIO, THIRD.name(), new Catch(Detector.SIMULATION, "17"))));
    }

    @Test
    void missingFileMeansNoCatches() throws IOException {
        assertThat(LastCatches.read(root)).isEqualTo(new LastCatches(Map.of()));
    }

    @Test
    void malformedLineIsQuotedInTheError() throws IOException {
        Files.writeString(root.resolve(LastCatches.FILE), FIRST.name() + ": chance\n");

        assertThatThrownBy(() -> LastCatches.read(root))
                .isInstanceOf(IOException.class)
                .hasMessageEndingWith(
                        "has a line that names no mutant, detector and place: " + FIRST.name() + ": chance");
    }

    private static Finding finding(Finding.Kind kind) {
        return new Finding(kind, "seed 17", "17 seeds", "", 1);
    }
}
