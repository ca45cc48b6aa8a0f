package dev.pando.cli.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pando.testsupport.ChildJvm;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
@Tag("extended")
final class TerminalStreamTest {
    private final ByteArrayOutputStream shown = new ByteArrayOutputStream();
    private final PrintStream terminal = new PrintStream(shown, false, UTF_8);
    private final TerminalStream out = new TerminalStream(terminal);

    @Test
    void controlsAreEscapedHoweverTheWritesAreSplit() {
        byte[] bytes = "\0\b\u001b\u007f\u0085\u009b\u202e\u2066\u2028a\r\rb\r\n".getBytes(UTF_8);
        String escaped = "\\u0000\\u0008\\u001b\\u007f\\u0085\\u009b\\u202e\\u2066\\u2028a\\u000d\\u000db\r\n";

        out.write(bytes, 0, bytes.length);
        for (byte b : bytes) {
            out.write(b);
        }

        assertThat(shown.toString(UTF_8)).isEqualTo(escaped + escaped);
    }

    @Test
    void textIsUnchanged() {
        String text = "grün\t\\ 日本 👩\u200d💻\n".repeat(2_000);
        byte[] bytes = text.getBytes(UTF_8);

        out.write(bytes, 0, bytes.length);

        assertThat(shown.toString(UTF_8)).isEqualTo(text);
    }

    @Test
    void bytesThatAreNotUtf8AreShownInHexadecimal() {
        byte[] bytes = "\u009b31m \u00c0\u009b \r\u00e2\u0080\n".getBytes(ISO_8859_1);

        out.write(bytes, 0, bytes.length);

        assertThat(shown.toString(UTF_8)).isEqualTo("\\x9b31m \\xc0\\x9b \\u000d\\xe2\\x80\n");
    }

    @Test
    void aClosedTerminalIsReportedSoThatFollowingEnds() {
        terminal.close();

        out.println("lost");

        assertThat(out.checkError()).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void systemsWithoutProcRecognizeEachStreamOnItsOwn(@TempDir Path folder) throws Exception {
        Process lookup = new ProcessBuilder("sh", "-c", "command -v script").start();
        assumeTrue(lookup.waitFor() == 0, "The program 'script', from util-linux, is not installed.");

        String probe = "\"$JAVA\" -XX:TieredStopAtLevel=1 '" + Probe.class.getName() + "'";
        ProcessBuilder builder = new ProcessBuilder(
                        "script", "-qc", probe + " </dev/null 2>/dev/null; " + probe + " | cat", "/dev/null")
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(folder.resolve("shown").toFile());
        builder.environment().put("JAVA", ChildJvm.JAVA);
        builder.environment().put("CLASSPATH", ChildJvm.CLASS_PATH);
        builder.environment().put("SHELL", "/bin/sh");
        Process process = builder.start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readAllLines(folder.resolve("shown")))
                .containsSubsequence("out true, err false", "out false, err true");
    }

    /** Prints which of its streams are terminals. */
    static final class Probe {
        private Probe() {}

        public static void main(String[] args) {
            System.out.println("out " + StandardStream.OUT.isTerminalAccordingToShell() + ", err "
                    + StandardStream.ERR.isTerminalAccordingToShell());
        }
    }
}
