package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.COMMAND_NOT_FOUND;
import static dev.pando.cli.ExpectedExitCodes.DIED_OF_SIGKILL;
import static dev.pando.cli.ExpectedExitCodes.LOCK_LOST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.recipes.ReplicatedLock;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A command under {@code pando lock} should behave as it does under {@code flock}. These tests check what it inherits,
 * and which signals reach it. Each runs a Bash script in which a wrapper precedes the command: {@code FLOCK} as the
 * reference, {@code LAUNCHER} (the installed script), {@code CHECKOUT} (the script of a source checkout), or
 * {@code JAR}.
 *
 * <p>With the two scripts, the parent is a Perl process, whose children are the JVM and the command. With {@code JAR},
 * the JVM is the command's parent. In both cases the JVM starts a watchdog process, which kills the command if the JVM
 * dies.
 *
 * <p>Needs Bash, Perl, and util-linux's {@code flock} and {@code script}, which every Debian system has.
 */
@Tag("slow")
@Tag("real-clock")
@EnabledOnOs(OS.LINUX)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LockTransparencyTest {
    private static final String FLOCK = "flock --no-fork file";
    private static final String LAUNCHER = "\"$ROOT/deploy/bin/pando\" lock $NAME --";
    private static final String CHECKOUT = "\"$ROOT/pando\" elect $NAME candidate --";
    private static final String JAR =
            "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -jar \"$PANDO_JAR\" lock $NAME --";

    private static final String CTRL_C = "\003";
    private static final String CTRL_Z = "\032";

    /** Prints each signal that it receives, and exits after SIGTERM. */
    private static final String REPORTER = """
             perl -e '$| = 1; $SIG{$_} = sub { print "got $_[0]\\n" } for qw(HUP INT QUIT USR1 USR2 ALRM CONT);
              $SIG{TERM} = sub { exit 7 }; print "ready ", getppid, "\\n"; select undef, undef, undef, 0.1 while 1'
            """;

    private static final int REPORTER_EXIT_CODE = 7;

    private static final String IGNORES_SIGNALS =
            " sh -c 'trap \"\" HUP TERM TSTP; sleep 200 & echo ready $PPID; wait'";

    /** Undoes what the test's JVM does to its children's signals. */
    private static final String RESET_SIGNALS =
            "sigprocmask(SIG_SETMASK, POSIX::SigSet->new); $SIG{$_} = 'DEFAULT' for qw(HUP INT QUIT TSTP); exec @ARGV";

    private static MemberInProcess member;
    private static PandoClient client;
    private static ReplicatedLock locks;
    private static Path root;
    private static Path jar;

    @TempDir
    private Path directory;

    private final List<ProcessHandle> started = new ArrayList<>();
    private Process shell;
    private BufferedReader output;

    /** Creates a checkout with the real launchers, whose jar is up to date and refers to this test's class path. */
    @BeforeAll
    static void start(@TempDir Path data, @TempDir Path checkout) throws Exception {
        member = MemberInProcess.run("start", data, "--locks", "l");
        client = PandoClient.connect(member.address());
        locks = ReplicatedLock.of(client, "l");
        root = checkout;
        Files.copy(Path.of("../pando"), root.resolve("pando"));
        Files.createSymbolicLink(root.resolve("deploy"), Path.of("../deploy").toRealPath());
        for (String path : List.of("src/main", "src/testing", "target")) {
            Files.createDirectories(root.resolve("pando-lab").resolve(path));
        }
        Files.createFile(root.resolve("pom.xml"));
        Files.createFile(root.resolve("pando-lab/pom.xml"));
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" "));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Main-Class", Main.class.getName());
        manifest.getMainAttributes().putValue("Class-Path", classPath);
        jar = root.resolve("pando-lab/target/pando.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    @AfterAll
    static void stop() {
        client.close();
        member.close();
    }

    @AfterEach
    void kill() {
        shell.descendants().forEach(started::add);
        started.forEach(ProcessHandle::destroyForcibly);
        shell.destroyForcibly();
    }

    @ParameterizedTest
    @ValueSource(strings = {FLOCK, LAUNCHER, CHECKOUT})
    void commandSharesTheCallersDescriptorsAndTheirOffsets(String wrapper) throws Exception {
        // Descriptors 3, 9 and 10 share one offset in the log. The caller writes a and e, and the command the rest.
        run("exec 3>log 9>&3 10>&3; echo a >&3; " + wrapper
                + " bash -c 'cat $0 >&3; echo c >&9; echo d >&10' <(echo b) <&-; echo e >&3; cat log");

        assertThat(output.lines()).containsExactly("a", "b", "c", "d", "e");
    }

    @ParameterizedTest
    @ValueSource(strings = {LAUNCHER, CHECKOUT})
    void environmentDiffersFromFlocksOnlyByTheToken(String wrapper) throws Exception {
        // `show WRAPPER` prints the command's environment, given variables that a shell or Perl would drop, change or
        // obey. `comm -3` prints the lines that differ.
        run("""
                task() { :; }; export -f task
                show() {
                  env -u PWD a.b=$'\\377\\n=' c-d= e.f="$(seq 20000)" IFS=x jar=1 root=2 PERL5OPT=-Mnone "$@" env | sort
                }
                comm -3 <(show %s) <(show %s)
                """.formatted(FLOCK, wrapper));

        assertThat(output.lines()).singleElement().asString().matches("\tPANDO_LOCK_TOKEN=\\d+");
    }

    @ParameterizedTest
    @ValueSource(strings = {FLOCK, LAUNCHER, JAR})
    void commandBlocksNoSignalAndIgnoresThoseThatTheCallerIgnores(String wrapper) throws Exception {
        run("trap '' HUP; " + wrapper + " grep -E '^Sig(Blk|Ign)' /proc/self/status");

        assertThat(output.readLine()).matches("SigBlk:\t0+");
        assertThat(output.readLine()).endsWith("0000001"); // the mask of ignored signals; bit 0 is SIGHUP
    }

    @Test
    void launcherPassesArgumentsAndExitCodes() throws Exception {
        // Dumps an empty and a binary argument in hex (7c is '|'). Then runs a missing program, and a directory.
        run(LAUNCHER + " printf '%s|' '' $'\\377\\n' | od -An -tx1; for c in ./missing /; do " + LAUNCHER
                + " $c 2>/dev/null; echo $?; done");

        assertThat(output.lines()).containsExactly(" 7c ff 0a 7c", "127", "126");
    }

    @Test
    void commandThatIsNotFoundGetsAHintForItsCause() throws Exception {
        run("""
                mkdir bin; PATH=$PATH:$PWD/bin
                echo '#!/bin/sh' >local.sh; echo $'#!/bin/sh\\r' >bin/crlf; echo '#! /missing -x' >'a b'
                chmod +x local.sh bin/crlf 'a b'
                for c in 'a | b' local.sh crlf './a b' missing; do %s "$c"; done
                """.formatted(LAUNCHER));

        assertThat(output.lines())
                .map(line -> line.replaceFirst("pando: cannot run .*: No such file or directory", ""))
                .containsExactly(
                        ". No shell interprets the command; for a command line, write -- sh -c 'COMMAND'",
                        ". The current directory is not on the PATH; write ./local.sh",
                        ". The script has Windows line endings (CRLF); convert them, for example with dos2unix",
                        ". The script's first line names the interpreter /missing, which does not exist",
                        "");
        assertThat(shell.waitFor()).isEqualTo(COMMAND_NOT_FOUND);
    }

    @Test
    void jvmWarningsStayOutOfTheOutput() throws Exception {
        // These options make the JVM print warnings.
        run("JAVA_TOOL_OPTIONS='-XX:+UseLargePages -XX:NewSize=8m -XX:MaxNewSize=4m' " + LAUNCHER + " echo a 2>log");

        assertThat(output.lines()).containsExactly("a");
        assertThat(directory.resolve("log")).content().contains("[warning]");
    }

    @Test
    void launcherForwardsSignalsOnATerminal() throws Exception {
        runOnTerminal("exec " + LAUNCHER + REPORTER);
        ProcessHandle pando = awaitCommand();
        assertThat(locks.holder(lockName()).orElseThrow().owner()).startsWith(pando.pid() + "@");

        for (String signal : List.of("HUP", "INT", "QUIT", "USR1", "USR2", "ALRM")) {
            send(signal, pando);
            assertThat(output.readLine()).isEqualTo("got " + signal);
        }

        assertStopsWithoutMoreOutput(pando);
    }

    @Test
    void signalsThatTheJvmReservesHaveNoEffectWithoutTheLauncher() throws Exception {
        run("exec " + JAR + REPORTER);
        ProcessHandle pando = awaitCommand();
        send("USR1", pando);
        assertThat(output.readLine()).isEqualTo("got USR1");

        send("QUIT", pando);
        send("USR2", pando);

        assertStopsWithoutMoreOutput(pando);
    }

    @ParameterizedTest
    @ValueSource(strings = {LAUNCHER, JAR, LAUNCHER + " setsid", JAR + " setsid"})
    void ctrlCArrivesOnce(String wrapper) throws Exception {
        runOnTerminal("exec " + wrapper + REPORTER);
        ProcessHandle pando = awaitCommand();

        type(CTRL_C);

        assertThat(output.readLine()).isEqualTo("got INT");
        assertStopsWithoutMoreOutput(pando);
    }

    @ParameterizedTest
    @ValueSource(strings = {FLOCK, LAUNCHER, JAR})
    void ctrlCStopsALoopAndReleasesTheLock(String wrapper) throws Exception {
        runOnTerminal(
                "for i in 1 2; do " + wrapper + " perl -le '$| = 1; print q(ready ), getppid; sleep'; echo next; done");
        awaitCommand();

        type(CTRL_C);

        assertThat(output.readLine()).isNull();
        assertThat(locks.holder(lockName())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {LAUNCHER, JAR})
    void ctrlCWhileWaitingStopsTheScriptAndLeavesTheQueue(String wrapper) throws Exception {
        locks.tryLock(lockName(), "test", Duration.ofHours(1));
        runOnTerminal(wrapper + " echo ran 2>/dev/null; echo next");
        awaitWaiter();

        type(CTRL_C);

        assertThat(output.lines()).isEmpty();
        assertThat(waiters()).isZero();
    }

    @Test
    void lossEndsTheCommandOfASuspendedJob() throws Exception {
        // `set -m` enables job control, so the script continues after Ctrl+Z. It then waits in `cat <&4` until the
        // command has ended, because only the command has the pipe open for writing. Then `fg` resumes the job.
        runOnTerminal("set -m; mkfifo pipe; exec 4< <(trap '' TSTP; cat pipe); " + LAUNCHER
                + " sh -c 'exec \"$@\" 3>pipe' sh" + IGNORES_SIGNALS + "; echo suspended; cat <&4; fg; echo code $?");
        awaitCommand();
        type(CTRL_Z);
        assertThat(output.lines().anyMatch("suspended"::equals)).isTrue();

        locks.unlock(lockName(), locks.holder(lockName()).orElseThrow().token());

        assertThat(output.lines()).endsWith("code " + LOCK_LOST);
    }

    @Test
    void commandThatIsSuspendedJustBeforeItsStartDoesNotRunAfterALoss() throws Exception {
        long blocker =
                locks.tryLock(lockName(), "test", Duration.ofHours(1)).holder().token();
        runOnTerminal("set -m; " + LAUNCHER + " touch ran; echo suspended; read; fg; echo code $?");
        awaitWaiter();
        shell.descendants().forEach(started::add);
        ProcessHandle jvm = jvm();
        for (ProcessHandle sibling : jvm.parent().orElseThrow().children().toList()) {
            if (!sibling.equals(jvm)) {
                send("STOP", sibling); // keeps the command from starting
            }
        }

        // Let pando acquire the lock, which it has once its watchdog runs. Then suspend the job.
        locks.unlock(lockName(), blocker);
        while (shell.isAlive() && jvm.children().findAny().isEmpty()) {
            shell.waitFor(20, TimeUnit.MILLISECONDS);
        }
        ProcessHandle watchdog = jvm.children().findAny().orElseThrow();
        type(CTRL_Z);
        assertThat(output.lines().anyMatch("suspended"::equals)).isTrue();

        // Take the lock away, and let the script continue from `read` to `fg`.
        locks.unlock(lockName(), locks.holder(lockName()).orElseThrow().token());
        watchdog.onExit().get(30, TimeUnit.SECONDS);
        type("\n");

        assertThat(output.lines()).endsWith("code " + LOCK_LOST);
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    void ctrlZDoesNotSuspendAJvmThatIsTheParent() throws Exception {
        runOnTerminal("set -m; " + JAR + REPORTER + "exit $?");
        ProcessHandle pando = awaitCommand();

        type(CTRL_Z);

        assertThat(output.readLine()).isEqualTo("got CONT");
        assertStopsWithoutMoreOutput(pando);
    }

    /** The pipe to cat ends only when the command and its child have ended. */
    @ParameterizedTest
    @ValueSource(strings = {"parent", "JVM", "parent and JVM"})
    void killingPartOfPandoKillsTheDescendants(String victims) throws Exception {
        runOnTerminal(LAUNCHER + IGNORES_SIGNALS + " | cat; echo code ${PIPESTATUS[0]}");
        ProcessHandle pando = awaitCommand();

        if (victims.contains("JVM")) {
            jvm().destroyForcibly();
        }
        if (victims.contains("parent")) {
            pando.destroyForcibly();
        }

        assertThat(output.lines()).endsWith("code " + DIED_OF_SIGKILL);
    }

    private void assertStopsWithoutMoreOutput(ProcessHandle pando) throws InterruptedException {
        pando.destroy();
        assertThat(output.lines()).isEmpty();
        assertThat(shell.waitFor()).isEqualTo(REPORTER_EXIT_CODE);
    }

    private String lockName() {
        return directory.getFileName().toString();
    }

    private void awaitWaiter() throws InterruptedException {
        while (shell.isAlive() && waiters() == 0) {
            shell.waitFor(20, TimeUnit.MILLISECONDS);
        }
    }

    private long waiters() {
        return locks.list(lockName(), null, 1).get(0).waiting();
    }

    /** Runs a script on a pseudo-terminal, so that typed control characters become signals. */
    private void runOnTerminal(String script) throws IOException {
        Files.writeString(directory.resolve("script"), "stty -echo noflsh\n" + script);
        run("SHELL=$BASH exec script -qec 'exec bash script' /dev/null");
    }

    private void run(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("perl", "-MPOSIX", "-e", RESET_SIGNALS, "bash", "-c", script);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME", System.getProperty("java.home"),
                        "NAME", lockName(),
                        "ROOT", root.toString(),
                        "PANDO_CDS", "off",
                        "PANDO_JAR", jar.toString(),
                        "PANDO_LOG_LEVEL", "off",
                        "PANDO_VIA", member.address()));
        shell = builder.directory(directory.toFile()).redirectErrorStream(true).start();
        output = shell.inputReader();
    }

    /** Waits until the command runs, and returns its parent. */
    private ProcessHandle awaitCommand() throws IOException {
        String line = output.readLine();
        assertThat(line).startsWith("ready ");
        shell.descendants().forEach(started::add);
        return ProcessHandle.of(Long.parseLong(line.substring("ready ".length())))
                .orElseThrow();
    }

    private ProcessHandle jvm() {
        return started.stream()
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
    }

    private void type(String keys) throws IOException {
        shell.outputWriter().append(keys).flush();
    }

    private static void send(String signal, ProcessHandle process) throws Exception {
        Process kill = new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + process.pid()).start();
        assertThat(kill.waitFor()).isZero();
    }
}
