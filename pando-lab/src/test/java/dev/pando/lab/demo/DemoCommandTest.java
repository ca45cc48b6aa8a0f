package dev.pando.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.Cli;
import dev.pando.cli.FakeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DemoCommandTest {
    private final Cli cli = new Cli(new FakeCluster());

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void oversizedLineIsReportedBeforeAnyMemberStarts() throws IOException {
        Path file = Files.writeString(folder.resolve("input"), "fine\n12345678901\n");

        assertThat(cli.run("demo", "--input", file.toString(), "--max-entry", "10", "--json"))
                .isEqualTo(1);

        assertThat(cli.out()).isEmpty();
        assertThat(cli.err())
                .isEqualTo("pando demo: line 2 exceeds the maximum entry size of 10 bytes; raise the limit with"
                        + " --max-entry, up to 64MiB\n");
    }

    @Test
    void aFileThatDoesNotExistIsNamed() {
        assertThat(cli.run("demo", "--input", folder.resolve("none").toString()))
                .isEqualTo(1);

        assertThat(cli.err()).contains("none does not exist; give an existing file, or - for standard input");
    }

    @Test
    void directoryIsRejectedAsInput() {
        assertThat(cli.run("demo", "--input", folder.toString())).isEqualTo(1);

        assertThat(cli.err()).contains("is a directory");
    }

    @Test
    void unknownScenarioIsRejectedWithTheValidNames() {
        assertThat(cli.run("demo", "--scenario", "grow")).isEqualTo(2);

        assertThat(cli.err())
                .isEqualTo(
                        "pando demo: Invalid value for option '--scenario': unknown scenario 'grow'; expected one of: default,"
                                + " grow-shrink, rolling-restart, replace, one-two-one, shards; `pando demo --help` shows the usage.\n");
    }

    @Test
    void flagsThatDoNotFitTheScenarioAreRejected() {
        assertThat(cli.run("demo", "--scenario", "replace", "--members", "2")).isEqualTo(2);
        assertThat(cli.err()).startsWith("pando demo: --members must be 3 to 9 with --scenario replace, not 2;");

        assertThat(cli.run("demo", "--scenario", "one-two-one", "--members", "3"))
                .isEqualTo(2);
        assertThat(cli.err()).startsWith("pando demo: --members must be 2 with --scenario one-two-one, not 3;");

        assertThat(cli.run("demo", "--rounds", "2")).isEqualTo(2);
        assertThat(cli.err()).startsWith("pando demo: --rounds requires a --scenario other than default;");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--shards 4                      | --shards requires --scenario shards",
                "--scenario shards --shards 0    | --shards must be 1 to 256, not 0",
                "--scenario shards --shards 257  | --shards must be 1 to 256, not 257",
                "--scenario shards --members 2   | --members must be 3 to 8 with --scenario shards, not 2",
                "--scenario shards --rounds 2    | --rounds does not apply to --scenario shards",
                "--scenario shards --kill-for 1s | --kill-for works only with --scenario default"
            })
    void flagsThatDoNotFitTheShardsScenarioAreRejected(String options, String message) {
        assertThat(cli.run(("demo " + options).split(" "))).isEqualTo(2);

        assertThat(cli.err()).startsWith("pando demo: " + message);
    }

    @Test
    void theShardsScenarioRejectsLinesThatWouldFillTheMemory() throws IOException {
        Path file = Files.writeString(folder.resolve("input"), "x".repeat(20_000));

        assertThat(cli.run("demo", "--scenario", "shards", "--input", file.toString()))
                .isEqualTo(1);

        assertThat(cli.err()).startsWith("pando demo: the input's lines have 20000 bytes on average");
    }

    @Test
    void aScenarioNeedsALineToAppend() {
        assertThat(cli.run("demo", "--scenario", "replace", "--lines", "0")).isEqualTo(1);

        assertThat(cli.err())
                .isEqualTo("pando demo: the input is empty; this scenario needs at least one line to append\n");
    }
}
