package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.COMMAND_NOT_FOUND;
import static dev.pando.cli.ExpectedExitCodes.DIED_OF_SIGKILL;
import static dev.pando.cli.ExpectedExitCodes.DIED_OF_SIGTERM;
import static dev.pando.cli.ExpectedExitCodes.LOCK_LOST;
import static dev.pando.cli.ExpectedExitCodes.NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.testsupport.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code pando lock NAME -- COMMAND} as a real process, mostly with a shell script as the command. In the scripts,
 * {@code $PPID} is that process. Its output ends only when all descendants have closed the pipe, so reading to the end
 * shows that none has survived.
 */
@Tag("slow")
@Tag("real-clock")
final class LockProcessTest {
    /** Ignores SIGTERM, as its child does. */
    private static final String IGNORES_SIGTERM = "trap '' TERM; sleep 200 & echo $PANDO_LOCK_TOKEN; wait";

    private static MemberInProcess member;

    private final Cli cli = new Cli(PandoFacade.PANDO).variable("PANDO_VIA", member.address());
    private Process pando;
    private BufferedReader output;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        member = MemberInProcess.run("start", data, "--locks", "l");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @AfterEach
    void kill() {
        pando.descendants().forEach(ProcessHandle::destroyForcibly);
        pando.destroyForcibly();
    }

    /** Without a candidate, {@code pando elect} looks up the holder of a lock. */
    private void assertLockIsHeld(String name) {
        assertThat(cli.run("elect", name)).isZero();
    }

    private void assertLockIsFree(String name) {
        assertThat(cli.run("elect", name)).isEqualTo(NOT_FOUND);
    }

    /** @param words the arguments in shell syntax, in which {@code $1} is the script */
    private void lock(String words, String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "sh",
                "-c",
                "exec \"$0\" -XX:TieredStopAtLevel=1 dev.pando.cli.Main lock --log-level off " + words,
                ChildJvm.JAVA,
                script);
        builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS"));
        builder.environment().put("CLASSPATH", ChildJvm.CLASS_PATH);
        builder.environment().put("PANDO_VIA", member.address());
        builder.environment().put("PANDO_LOCK_TOKEN", "outer"); // as under another lock; must be replaced
        builder.environment().put("LC_ALL", "C");
        // The output goes through cat, because Java closes a process's own pipe when the process exits.
        List<Process> pipeline =
                ProcessBuilder.startPipeline(List.of(builder.redirectErrorStream(true), new ProcessBuilder("cat")));
        pando = pipeline.get(0);
        output = pipeline.get(1).inputReader(StandardCharsets.ISO_8859_1);
    }

    @Test
    void passesTheTokenArgumentsStreamsAndExitCode() throws Exception {
        // The arguments are those that the CLI's parser might interpret, and bytes that the C locale lacks.
        lock(
                "a -- sh -c \"$1\" sh --help --json @pom.xml @@ -- '' '${sys:user.dir}' \"$(printf '\\303\\251\\377')\"",
                "echo $PANDO_LOCK_TOKEN; printf '%s|' \"$@\"; cat >&2; exit 42");
        pando.outputWriter().append("input").close();

        assertThat(output.readLine()).matches("\\d+");
        assertThat(output.lines()).containsExactly("--help|--json|@pom.xml|@@|--||${sys:user.dir}|Ã©ÿ|input");
        assertThat(pando.waitFor()).isEqualTo(42);
        assertLockIsFree("a");
    }

    @Test
    void missingProgramExitsWith127() throws Exception {
        lock("missing -- ./missing", "");

        assertThat(pando.waitFor()).isEqualTo(COMMAND_NOT_FOUND);
    }

    @Test
    void forwardsSignalsAndHoldsTheLockUntilTheChildExits() throws Exception {
        // The script sends SIGUSR1 to pando, which must forward it. After SIGTERM, it waits for its input to end.
        lock(
                "b -- sh -c \"$1\"",
                "trap 'echo usr1' USR1; trap 'echo term; read x; exit 7' TERM; sleep 200 & kill -USR1 $PPID; wait; wait");
        assertThat(output.readLine()).isEqualTo("usr1");

        pando.toHandle().destroy();
        assertThat(output.readLine()).isEqualTo("term");
        assertLockIsHeld("b");
        pando.getOutputStream().close();

        assertThat(output.lines()).isEmpty();
        assertThat(pando.waitFor()).isEqualTo(7);
        assertLockIsFree("b");
    }

    @Test
    void losingTheLockKillsDescendantsThatIgnoreSigterm() throws Exception {
        lock("c -- sh -c \"$1\"", IGNORES_SIGTERM);

        assertThat(cli.run("unlock", "c", output.readLine())).isZero();

        assertThat(output.lines()).singleElement().asString().contains("lost 'c'");
        assertThat(pando.waitFor()).isEqualTo(LOCK_LOST);
    }

    @Test
    void failingCommandLeavesItsBackgroundProcessesRunning() throws Exception {
        // The background process prints only after pando has exited.
        lock("f -- sh -c \"$1\"", "(while kill -0 $PPID 2>/dev/null; do sleep 0.1; done; echo survived) & exit 255");

        assertThat(pando.waitFor()).isEqualTo(255);
        assertThat(output.lines()).containsExactly("survived");
    }

    @Test
    void killingPandoKillsTheDescendants() throws Exception {
        // The script kills pando once pando has forwarded a signal, and so is known to be supervising it.
        lock("d -- sh -c \"$1\"", "trap 'kill -KILL $PPID' USR1; sleep 200 & kill -USR1 $PPID; wait; wait");

        assertThat(output.lines()).isEmpty();
        assertThat(pando.waitFor()).isEqualTo(DIED_OF_SIGKILL);
    }

    @Test
    void signalWhileWaitingRunsNothing() throws Exception {
        try (PandoClient client = PandoClient.connect(member.address())) {
            ReplicatedLock locks = ReplicatedLock.of(client, "l");
            locks.tryLock("e", "test", Duration.ofHours(1));
            lock("e -- echo ran", "");
            while (pando.isAlive() && locks.list("e", null, 1).get(0).waiting() == 0) {
                pando.waitFor(20, TimeUnit.MILLISECONDS);
            }

            pando.toHandle().destroy();

            assertThat(output.lines()).isEmpty();
            assertThat(pando.waitFor()).isEqualTo(DIED_OF_SIGTERM);
            assertThat(locks.list("e", null, 1).get(0).waiting()).isZero();
        }
    }
}
