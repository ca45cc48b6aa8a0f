package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.StartException;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.ExitCode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands print to standard error with the logging options. */
@Tag("real-clock")
@Tag("extended")
final class LoggingTest {
    private static final String TOKEN = "0123456789abcdef-secret";

    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    /** The settings are those of the process, which other tests share. */
    @AfterEach
    void restoreTheDefaults() {
        cli.run("status", "--via", ":1");
    }

    @Test
    @Tag("slow")
    void aRealMemberLogsOnlyJsonWithItsContextAndNeverTheToken(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("token"), TOKEN);
        String arguments = "start --listen 127.0.0.1:0 --data d --http :0 --http-token-file token --json"
                + " --exit-with-stdin --log-level trace --log-format json";
        ProcessBuilder builder = new ProcessBuilder(
                        CliProcess.command(List.of("-Duser.timezone=Asia/Kolkata"), arguments.split(" ")))
                .directory(folder.toFile())
                .redirectError(folder.resolve("err").toFile());
        builder.environment().remove("JAVA_TOOL_OPTIONS"); // the JVM announces it on standard error
        Process process = builder.start();
        JsonNode up;
        try {
            up = Json.parse(process.inputReader(UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("{")) // JVM warnings also go to standard output
                    .findFirst()
                    .orElseThrow());
            HttpRequest append = HttpRequest.newBuilder(
                            URI.create(up.path("http").asText()).resolve("/log"))
                    .header("Authorization", "Bearer " + TOKEN)
                    .header("Content-Type", "application/octet-stream")
                    .POST(BodyPublishers.ofString("entry"))
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(append, BodyHandlers.discarding())
                            .statusCode())
                    .isBetween(200, 201);
            process.getOutputStream().close();
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }

        String err = Files.readString(folder.resolve("err"));
        List<JsonNode> lines = err.lines().map(Json::parse).toList();
        assertThat(err).doesNotContain(TOKEN);
        assertThat(lines)
                .allSatisfy(line -> assertThat(
                                OffsetDateTime.parse(line.path("@timestamp").asText())
                                        .getOffset())
                        .isEqualTo(ZoneOffset.of("+05:30")))
                .anySatisfy(line -> {
                    assertThat(line.path("message").asText()).startsWith("This member is the leader.");
                    assertThat(line.path("level").asText()).isEqualTo("INFO");
                    assertThat(line.path("logger_name").asText()).isEqualTo("dev.pando.Member");
                    assertThat(line.path("member").asText())
                            .isEqualTo(up.path("member").asText().substring(0, 8));
                    assertThat(line.path("term").longValue()).isEqualTo(1);
                });
    }

    @Test
    @Tag("slow")
    void memberWritesItsAuditLogWhenLoggingIsOff(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("p"), "mode enforce");
        String arguments = "start --listen 127.0.0.1:0 --data d --access-file p --exit-with-stdin --log-level off";
        Process process = new ProcessBuilder(CliProcess.command(List.of(), arguments.split(" ")))
                .directory(folder.toFile())
                .redirectError(folder.resolve("err").toFile())
                .start();
        try {
            assertThat(process.inputReader(UTF_8).lines().anyMatch(line -> line.contains(" listens on ")))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }

        assertThat(Files.readAllLines(folder.resolve("err")))
                .filteredOn(line -> line.startsWith("{"))
                .map(line -> Json.parse(line).path("outcome").asText())
                .containsExactly("applied");
    }

    @Test
    void theFinalErrorIsOneRecordWithItsStackTraceAtAnyLevel() {
        cluster.opener = options -> {
            throw new StartException("The port is in use.");
        };

        assertThat(cli.run("start --listen :1 --data /d --verbose --log-level off --log-format json".split(" ")))
                .isEqualTo(ExitCode.FAILED.code());

        assertThat(cli.err()).hasLineCount(1);
        JsonNode line = Json.parse(cli.err());
        assertThat(line.path("level").asText()).isEqualTo("ERROR");
        assertThat(line.path("message").asText()).isEqualTo("pando start: The port is in use.");
        assertThat(line.path("stack_trace").asText()).contains("StartException", "\tat dev.pando.cli.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--config /missing", "--max-entry many"})
    void aVariableSetsTheFormatOfWarningsAndErrorsAboutTheSettings(String more) {
        cluster.opener = options -> {
            throw new StartException("The port is in use.");
        };
        Map<String, String> variables = Map.of("PANDO_LOG_FORMAT", "json", "PANDO_LOG_LEVL", "info");

        Main.execute(cli.environment().withVariables(variables), ("start --listen :1 --data /d " + more).split(" "));

        assertThat(cli.err().lines().map(line -> Json.parse(line).path("level").asText()))
                .containsExactly("WARN", "ERROR");
    }

    @Test
    void aCommandInAShellInheritsTheFormatUnlessItSetsItsOwn() {
        cli.in("status --log-format text --wrong\n".getBytes(UTF_8))
                .run("shell", "--via", ":1", "--log-format", "json");
        assertThat(cli.err()).startsWith("status: ");

        cli.in("status\nstatus --wrong\n".getBytes(UTF_8)).run("shell", "--via", ":1", "--log-format", "json");
        assertThat(cli.err()
                        .lines()
                        .map(line -> Json.parse(line).path("message").asText()))
                .anyMatch(message -> message.startsWith("status: "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"status --log-level loud --log-format json", "--log-format=JSON status --log-level loud"})
    void aUsageErrorIsJsonWhereverTheFormatIsGiven(String arguments) {
        assertThat(cli.run(arguments.split(" "))).isEqualTo(ExitCode.USAGE.code());

        assertThat(cli.err()).hasLineCount(1);
        assertThat(Json.parse(cli.err()).path("message").asText())
                .contains("--log-level", "'loud' is not one of off, error, warn, info, debug, trace");
    }
}
