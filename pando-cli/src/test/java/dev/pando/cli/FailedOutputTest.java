package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.CLOSED_PIPE;
import static dev.pando.cli.ExpectedExitCodes.FAILED;
import static dev.pando.cli.ExpectedExitCodes.NOT_FOUND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.PandoFacade;
import dev.pando.cli.support.StandardOutput;
import dev.pando.testsupport.ChildJvm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands whose standard output is a full disk or a closed pipe. Only {@link #runWithFailingOutput} has such an
 * output; {@code cli} has a working one, for set-up and checks. A full disk gives exit code 1, and a closed pipe 141.
 */
@Tag("slow")
@Tag("real-clock")
final class FailedOutputTest {
    private static MemberInProcess member;

    private final Cli cli = new Cli(PandoFacade.PANDO).variable("PANDO_VIA", member.address());
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private String input = "";

    /** Whether the failing output counts as a closed pipe instead of a full disk. */
    private boolean isPipe;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        member = MemberInProcess.run("start", data, "--map=m", "--locks=l", "--queue=q", "--counter=c");
        assertThat(new Cli(PandoFacade.PANDO).run("put", "k", "v", "--via", member.address()))
                .isZero();
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"get k", "list", "counter add", "members", "status --watch 1s", "--version", "run --help"})
    void fullDiskFailsTheCommand(String line) {
        assertThat(runWithFailingOutput(line.split(" "))).isEqualTo(FAILED);
        assertThat(err.toString(UTF_8)).hasLineCount(1).contains("cannot write to standard output: No space");
    }

    /** Closing the pipe is a normal way to end a watch, which therefore exits with 0. */
    @ParameterizedTest
    @CsvSource({"list,141", "status,141", "status --watch 1s,0"})
    void closedPipeEndsTheCommandWithoutAMessage(String line, int exitCode) {
        isPipe = true;
        assertThat(runWithFailingOutput(line.split(" "))).isEqualTo(exitCode);
        assertThat(err.toString(UTF_8)).isEmpty();
    }

    /** A delivery limit of 0 means none. With 1, the failed take is the item's last allowed delivery. */
    @ParameterizedTest
    @CsvSource({"false,0,1", "true,0,141", "false,1,1"})
    void unprintedItemGoesBack(boolean toPipe, String deliveryLimit, int exitCode) {
        isPipe = toPipe;
        assertThat(cli.run("queue", "limit", deliveryLimit)).isZero();
        assertThat(cli.run("queue", "offer", "job")).isZero();

        assertThat(runWithFailingOutput("queue", "take", "--ttl", "1h")).isEqualTo(exitCode);

        assertThat(cli.run("queue", "take", "--ttl", "1h")).isZero();
        assertThat(cli.out()).endsWith("job\n");
    }

    @Test
    void lockWhoseTokenIsNotPrintedIsReleased() {
        // The lock is named "status", which looks like a subcommand and so also causes a hint.
        assertThat(runWithFailingOutput("lock", "status", "--ttl", "1h")).isEqualTo(FAILED);
        assertThat(err.toString(UTF_8)).contains("`pando locks` lists", "cannot write");
        assertThat(cli.run("locks")).isZero();
        assertThat(cli.out()).isEmpty();
    }

    @Test
    void scriptStopsAtTheFirstUnprintedResult() {
        input = "get k\nput later v\n";
        assertThat(runWithFailingOutput("shell")).isEqualTo(FAILED);
        assertThat(err.toString(UTF_8)).hasLineCount(1);
        assertThat(cli.run("get", "later")).isEqualTo(NOT_FOUND);
    }

    @Test
    void tokenWhoseDigestIsNotPrintedIsDeleted(@TempDir Path dir) {
        assertThat(runWithFailingOutput("access", "token", "app", "--out=" + dir.resolve("app")))
                .isEqualTo(FAILED);
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void memberLogsTheEventsThatItCannotPrint(@TempDir Path dir) {
        assertThat(runWithFailingOutput("start", "--listen=127.0.0.1:0", "--data=" + dir, "--exit-with-stdin"))
                .isZero();
        assertThat(err.toString(UTF_8)).contains("cannot write", "listens on", "closed");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void realProcessDistinguishesAClosedPipeFromAFullDisk() throws Exception {
        ProcessBuilder shell =
                ChildJvm.builder(List.of("-XX:TieredStopAtLevel=1"), Main.class, "shell", "--via=" + member.address());
        assertThat(getWithoutReading(shell.start())).isEqualTo(CLOSED_PIPE);
        shell.redirectOutput(new File("/dev/full"));
        assertThat(getWithoutReading(shell.start())).isEqualTo(FAILED);
    }

    private static int getWithoutReading(Process shell) throws Exception {
        shell.getInputStream().close();
        try (OutputStream script = shell.getOutputStream()) {
            script.write("get k\n".getBytes(UTF_8));
        }
        return shell.waitFor();
    }

    private int runWithFailingOutput(String... arguments) {
        OutputStream failing = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space");
            }
        };
        CliContext environment = new CliContext(
                PandoFacade.PANDO,
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                new StandardOutput(failing, () -> isPipe),
                new PrintStream(err, true, UTF_8),
                false,
                Map.of("PANDO_VIA", member.address()));
        return Main.execute(environment, arguments);
    }
}
