package dev.pando.compare;

import static dev.pando.compare.Samples.result;
import static dev.pando.compare.Samples.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ResultsFileTest {
    private final List<Step> steps = CommandLine.populateCommand(new Plan()).steps();

    @TempDir
    Path dir;

    @Test
    void stepsHaveDistinctIds() {
        assertThat(steps.stream().map(Step::id)).isNotEmpty().doesNotHaveDuplicates();
    }

    @Test
    void resumesWithFailedAndMissingStepsAndReplacesPartialResults() throws IOException {
        Path path = dir.resolve("all.jsonl");
        ResultsFile first = new ResultsFile(path);
        first.record(steps.get(0), List.of(run("pando", 1, 10)));
        first.record(
                steps.get(1),
                List.of(run("ratis", 1, 20), result("run", "ratis").put("error", "crashed")));

        ResultsFile resumed = new ResultsFile(path);
        assertThat(steps.stream().filter(resumed::isDone)).containsExactly(steps.get(0));
        resumed.record(steps.get(1), List.of(run("ratis", 1, 30)));

        assertThat(steps.stream().filter(resumed::isDone)).containsExactly(steps.get(0), steps.get(1));
        assertThat(Results.read(List.of(path)).values("throughput")).containsExactly(10, 30);
    }

    @Test
    void ratesAloneAreStepsOfTheWholeComparisonAndKeepOtherResults() throws IOException {
        Path path = dir.resolve("all.jsonl");
        new ResultsFile(path).record(steps.get(0), List.of(run("pando", 1, 10)));
        List<Step> rates = CommandLine.populateCommand(new Plan(), "--parts", "RATES", "--peers", "pando,ratis")
                .steps();

        new ResultsFile(path).record(rates.get(0), List.of(run("pando", 4096, 20)));

        assertThat(rates.stream().map(Step::id))
                .containsExactly(
                        "run --in-flight 1,16,256,4096 --rounds 3 --warmup 45 --seconds 5 --peer pando #1",
                        "run --in-flight 1,16,256,4096 --rounds 3 --warmup 135 --seconds 5 --peer ratis #1");
        assertThat(steps.stream().filter(new ResultsFile(path)::isDone)).containsExactly(steps.get(0), rates.get(0));
    }

    @Test
    void rejectsResultsOfOtherCommands() throws IOException {
        Path path = Files.writeString(dir.resolve("other.jsonl"), run("pando", 1, 10) + "\n");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ResultsFile(path))
                .withMessageContaining("cannot resume");
    }
}
