package dev.pando.core.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares each script's output with the text recorded in it. {@code -Dpando.regenerate} records the output first. */
final class ScenarioTest {
    static List<Path> scripts() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/test/resources/scenarios"))) {
            return files.filter(file -> file.toString().endsWith(".txt") && !file.endsWith("README.txt"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void scriptProducesItsRecordedOutput(Path script) throws IOException {
        List<String> lines = Script.run(Files.readAllLines(script));
        String actual = String.join("\n", lines) + "\n";
        if (Boolean.getBoolean("pando.regenerate")) {
            Files.writeString(script, actual);
        }
        assertThat(new ByteArrayInputStream(actual.getBytes(UTF_8)))
                .as("%s; if the change is intended, run with -Dpando.regenerate", script)
                .hasSameContentAs(new ByteArrayInputStream(Files.readAllBytes(script)));
        assertThat(lines).as("errors in %s", script).filteredOn(Script::isError).isEmpty();
    }

    @Test
    void runReplacesRecordedOutputAndKeepsComments() {
        assertThat(Script.run(List.of("cluster voters=A,B", "", "# A comment.", "propose A", "=> stale", "   stale")))
                .containsExactly(
                        "cluster voters=A,B",
                        "",
                        "# A comment.",
                        "propose A",
                        "=> A follower term=1 commit=1 log=1",
                        "   outcome rejected NOT_LEADER");
    }

    @ParameterizedTest
    @CsvSource({
        "jump A, Unknown command",
        "tick A cuont=2, Unknown arguments [cuont=2]",
        "tick C, no member C",
        "deliver A>B, No message matches",
        "fsync A, 0 pending writes"
    })
    void invalidCommandEndsTheRunWithAnError(String command, String error) {
        List<String> lines = Script.run(List.of("cluster voters=A,B", command, "tick A"));
        assertThat(lines).hasSize(4).endsWith("tick A");
        assertThat(lines.get(2)).startsWith("=> error: ").contains(error);
    }
}
