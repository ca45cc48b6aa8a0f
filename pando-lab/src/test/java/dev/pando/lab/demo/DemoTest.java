package dev.pando.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.cli.Cli;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the default demo with real processes and small inputs. */
@Tag("real-clock")
@Timeout(480) // a run starts many JVMs, one after another
final class DemoTest {
    private static final List<String> KEYS = List.of(
            "entries",
            "missing",
            "invented",
            "repeated",
            "outOfOrder",
            "logsIdentical",
            "failoverMs",
            "joinMs",
            "leaveMs",
            "appendsPerSecond",
            "seconds",
            "ok");

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    @Tag("slow")
    void logStaysCorrectThroughALeaderKillAndMembershipChanges() {
        JsonNode result = run("--lines", "2000");

        assertThat(result.path("entries").asInt()).isEqualTo(2000);
        assertThat(result.path("failoverMs").asInt()).isPositive();
        assertThat(result.path("joinMs").asInt()).isPositive();
    }

    /** One or two members cannot fail over, so they continue once the killed member resumes. */
    static Stream<Arguments> smallInputsAndClusters() {
        return Stream.of(arguments("", 3), arguments("one line, no newline", 2), arguments("a\n\0\u00ff\r\n\n\nz", 1));
    }

    @ParameterizedTest
    @MethodSource("smallInputsAndClusters")
    @Tag("slow")
    void emptyUnterminatedAndBinaryInputsPassInClustersOfAnySize(String content, int members) throws IOException {
        Path file = Files.writeString(folder.resolve("input"), content, StandardCharsets.ISO_8859_1);

        JsonNode result = run("--input", file.toString(), "--members", String.valueOf(members));

        assertThat(result.path("failoverMs").asInt()).isPositive();
    }

    private JsonNode run(String... options) {
        List<String> command = new ArrayList<>(
                List.of("demo", "--json", "--election-timeout=" + RealClock.ELECTION_TIMEOUT.toMillis() + "ms"));
        command.addAll(List.of(options));
        int exitCode = cli.run(command.toArray(String[]::new));

        assertThat(exitCode).as(cli.err()).isZero();
        JsonNode result = Json.parse(cli.out().lines().reduce("", (first, second) -> second));
        assertThat(result.fieldNames()).toIterable().containsExactlyElementsOf(KEYS);
        assertThat(result.path("ok").asBoolean()).isTrue();
        assertThat(result.path("missing").asInt()).isZero();
        assertThat(result.path("logsIdentical").asBoolean()).isTrue();
        return result;
    }
}
