package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.Usage;
import dev.pando.testsupport.RealClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
@Tag("extended")
final class MemberProcessTest {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private MemberProcess member =
            new MemberProcess(7, Path.of(""), MemberPlacement.onLoopback(ScriptedMember.that("runs")));

    @AfterEach
    void kill() throws InterruptedException {
        member.kill();
    }

    @Test
    void idAndAddressComeFromTheUpEvent() throws Exception {
        launch("runs");
        member.awaitUp(RealClock.TIMEOUT);

        assertThat(member.isRunning()).isTrue();
        assertThat(member.id()).isEqualTo("1a2b3c4d000000000000000000000001");
        assertThat(member.address()).isEqualTo("127.0.0.1:4711");
        assertThat(member).hasToString("member 7 (1a2b3c4d, 127.0.0.1:4711)");
    }

    @Test
    void processInheritsNoPandoVariables() {
        ProcessBuilder builder = new ProcessBuilder();
        builder.environment().putAll(Map.of("PANDO_CONFIG", "real.conf", "PANDO_MAP", "m", "OTHER", "kept"));

        assertThat(MemberProcess.withoutSettings(builder).environment())
                .containsEntry("OTHER", "kept")
                .doesNotContainKeys("PANDO_CONFIG", "PANDO_MAP");
    }

    @Test
    void processExitsWhenItsStandardInputCloses() throws Exception {
        launch("runs");
        member.awaitUp(RealClock.TIMEOUT);
        member.close();

        assertThat(member.awaitExit(RealClock.TIMEOUT)).isZero();
        assertThat(member.isRunning()).isFalse();
        assertThat(folder.resolve("member-7/stdout.log")).isNotEmptyFile();
    }

    /** A member's last line may be read while its directory is being deleted. A new file would fail that deletion. */
    @Test
    void lateOutputDoesNotRecreateADeletedLog() throws Exception {
        launch("runs");
        member.awaitUp(RealClock.TIMEOUT);
        Path log = folder.resolve("member-7/stdout.log");
        Files.delete(log);

        member.usage(); // makes the member print a line

        assertThat(log).doesNotExist();
    }

    @Test
    void resourceUsageComesFromTheUsageEvent() throws Exception {
        launch("runs");
        assertThat(member.usage()).isEqualTo(new Usage(5e9, Double.NaN, 7));
        assertThat(member.usage()).isEqualTo(new Usage(5e9, Double.NaN, 7));
    }

    @Test
    void usageRequestFailsIfTheProcessExits() throws Exception {
        launch("fails");

        assertThatThrownBy(() -> member.usage())
                .isInstanceOf(CommandException.class)
                .hasMessage(
                        "member 7 did not report its resource usage: pando start: Port 10240 is in use; give another.");
    }

    @Test
    void killedProcessStopsAndCanBeRelaunched() throws Exception {
        launch("runs");
        member.awaitUp(RealClock.TIMEOUT);
        member.kill();
        assertThat(member.isRunning()).isFalse();

        member.launch("resume", List.of());
        member.awaitUp(RealClock.TIMEOUT);
        assertThat(member.isRunning()).isTrue();
    }

    @Test
    void startupTimeIsRecorded() throws Exception {
        launch("runs");
        member.awaitUp(RealClock.TIMEOUT);

        assertThat(member.startupTime()).isPositive();
    }

    @Test
    void deletingTheDataKeepsTheErrorOutput() throws Exception {
        launch("fails");
        assertThat(member.awaitExit(RealClock.TIMEOUT)).isEqualTo(1);
        Files.createDirectories(folder.resolve("member-7/data/groups"));
        member.deleteData();
        member.deleteData(); // idempotent

        assertThat(folder.resolve("member-7/data")).doesNotExist();
        assertThat(member.failure("left, and went on"))
                .hasMessage("member 7 left, and went on: pando start: Port 10240 is in use; give another.");
    }

    @Test
    void startFailureIncludesTheLastErrorLine() throws Exception {
        launch("fails");

        assertThatThrownBy(() -> member.awaitUp(RealClock.TIMEOUT))
                .isInstanceOf(CommandException.class)
                .hasMessage("member 7 failed to start: pando start: Port 10240 is in use; give another.");
    }

    @Test
    void startFailureWithoutErrorOutputIncludesTheExitCode() throws Exception {
        launch("babbles");

        assertThatThrownBy(() -> member.awaitUp(RealClock.TIMEOUT))
                .isInstanceOf(CommandException.class)
                .hasMessageStartingWith("member 7 failed to start: exit code ");
    }

    @Test
    void noticesAboutJvmOptionsAreNotErrorOutput() throws Exception {
        List<String> notices = List.of(
                "NOTE: Picked up JDK_JAVA_OPTIONS: -Xss1m",
                "Picked up JAVA_TOOL_OPTIONS: -Xss1m",
                "Picked up _JAVA_OPTIONS: -Xss1m");
        Files.write(folder.resolve("stderr.log"), notices);
        member = new MemberProcess(7, folder, MemberPlacement.onLoopback(ScriptedMember.that("runs")));

        assertThat(member.lastErrorLine()).isEqualTo("no error output");
    }

    @Test
    void startOfAnUnresponsiveProcessTimesOut() throws Exception {
        launch("hangs");

        assertThatThrownBy(() -> member.awaitUp(Duration.ofMillis(1)))
                .isInstanceOf(CommandException.class)
                .hasMessage("member 7 did not start within 0 s");
    }

    private void launch(String script) throws Exception {
        member = new MemberProcess(
                7, folder.resolve("member-7"), MemberPlacement.onLoopback(ScriptedMember.that(script)));
        member.launch("start", List.of("--max-entry", "10"));
    }
}
