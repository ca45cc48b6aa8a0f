package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.cli.support.CliContext;
import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The CLI and the library in a JVM with another locale. The shell builds non-ASCII names, whatever this JVM's locale.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Tag("real-clock")
final class LocaleTest {
    private static final String UTF_8_NAME = "d\\303\\251";
    private static final String LATIN_1_NAME = "d\\351";
    private static final String CAUSE = "has characters that the locale's character set";

    @TempDir
    private Path root;

    /** Runs {@link Attempts} in a new directory with the given name, and returns its output. */
    private List<String> attemptsIn(String name, String locale) throws IOException, InterruptedException {
        String script = "d=$(printf \"$1\"); mkdir \"$d\" && cd \"$d\" &&"
                + " \"$2\" -XX:TieredStopAtLevel=1 -Duser.home=\"$PWD\" -cp \"$3\" \"$4\" \"$PWD/file\"; cd .. && rmdir \"$d\"";
        ProcessBuilder builder = new ProcessBuilder(
                        "sh", "-c", script, "sh", name, ChildJvm.JAVA, ChildJvm.CLASS_PATH, Attempts.class.getName())
                .directory(root.toFile())
                .redirectErrorStream(true);
        builder.environment().put("LC_ALL", locale);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().filter(line -> line.startsWith("pando ")).toList();
    }

    private void assertAllRejected(List<String> output) throws IOException {
        assertThat(output).hasSize(10).allSatisfy(line -> assertThat(line).contains(CAUSE, "LC_ALL=C.UTF-8"));
        try (Stream<Path> created = Files.list(root)) {
            assertThat(created).isEmpty();
        }
    }

    @Test
    void aNonAsciiPathIsRejectedInTheCLocale() throws Exception {
        assertAllRejected(attemptsIn(UTF_8_NAME, "C"));
    }

    @Test
    void aPathThatIsNotUtf8IsRejectedInAUtf8Locale() throws Exception {
        assertAllRejected(attemptsIn(LATIN_1_NAME, "C.UTF-8"));
    }

    @Test
    void completionScriptHasAsciiDigitsInAnArabicLocale() throws Exception {
        List<String> flags = List.of("-Duser.language=ar", "-Duser.country=EG");
        try (ChildJvm child = ChildJvm.start(flags, Main.class, "completion")) {
            assertThat(child.remainingOutput()).contains("local cmds0=(");
        }
    }

    /** Uses relative paths, and the absolute path in its argument, through the CLI and the library. */
    static final class Attempts {
        public static void main(String[] arguments) {
            String absolute = arguments[0];
            run("start", "--listen", "127.0.0.1:0", "--exit-with-stdin", "--data", "one");
            run("start", "--listen", "127.0.0.1:0", "--exit-with-stdin", "--data", absolute);
            run("start", "--listen", "127.0.0.1:0", "--exit-with-stdin", "--restore", absolute);
            run("start", "--listen", "127.0.0.1:0", "--exit-with-stdin", "--tls-cert", absolute);
            run("recover", "--data", ".");
            run("verify", absolute);
            run("backup", "file");
            call(() -> Raft.options().start("127.0.0.1:0").close());
            call(() -> Raft.options().dataDir(Path.of("one")).recovery().close());
            call(() -> Raft.options()
                    .ephemeral()
                    .restore("127.0.0.1:0", Path.of("file"))
                    .close());
        }

        private static void run(String... arguments) {
            int unused = Main.execute(CliContext.ofThisProcess(), arguments);
        }

        private static void call(Runnable library) {
            try {
                library.run();
            } catch (RaftException e) {
                System.err.println("pando library: " + e.getMessage());
            }
        }
    }
}
