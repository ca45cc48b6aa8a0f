package dev.pando.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Checks how the command chooses the mutants of a change. No test here starts a mutant. */
class MainTest {
    private static final String SCREENING = "pando-runtime/src/main/java/dev/pando/host/agent/Screening.java";

    @TempDir
    private Path folder;

    @Test
    void editingListsTheMutantsOfTheGivenFiles() throws IOException {
        List<String> lines = run(List.of("README.md", SCREENING), "--list");

        assertThat(lines.stream().map(line -> line.split(" ", 2)[0]))
                .isNotEmpty()
                .isEqualTo(mutantsOfScreening());
    }

    @Test
    void changeWithoutMutantsPasses() throws IOException {
        assertThat(run(List.of("README.md"))).containsExactly("No mutant edits these files.");
    }

    @Test
    void mutantsThatDoNotFitInTheTimeAreListedAndDoNotFail() throws IOException {
        List<String> lines = run(List.of(SCREENING), "--start-within", "0");

        assertThat(lines)
                .endsWith(mutantsOfScreening().stream()
                        .map(name -> "Not started: " + name)
                        .toArray(String[]::new));
    }

    private static List<String> mutantsOfScreening() {
        return Catalogue.ALL.stream()
                .filter(mutant ->
                        mutant.edits().stream().anyMatch(edit -> edit.name().equals("host/agent/Screening")))
                .map(Mutant::name)
                .toList();
    }

    /** Runs the command for these changed files, asserts that it passes, and returns its output. */
    private List<String> run(List<String> changedFiles, String... options) throws IOException {
        Path list = Files.write(folder.resolve("files"), changedFiles);
        List<String> arguments =
                new ArrayList<>(List.of("--root", Project.ROOT.toString(), "--editing", list.toString()));
        arguments.addAll(List.of(options));
        StringWriter output = new StringWriter();

        int exitCode =
                new CommandLine(new Main()).setOut(new PrintWriter(output)).execute(arguments.toArray(String[]::new));

        assertThat(exitCode).isZero();
        return output.toString().lines().toList();
    }
}
