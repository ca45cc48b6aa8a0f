package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.cli.support.PandoFacade;
import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The CLI as a process with a 32 MiB heap: on a pseudo-terminal from script(1), and with endless lines as input. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Tag("real-clock")
final class RealProcessTest {
    private static final String PAYLOAD = "\u001b]0;title\u0007 \u009b31m \u202egrün\u007f";
    private static final String ESCAPED = "\\u001b]0;title\\u0007 \\u009b31m \\u202egrün\\u007f";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static MemberInProcess member;

    @BeforeAll
    static void start() throws Exception {
        member = MemberInProcess.run("start", folder.resolve("data"));
        try (PandoClient client = PandoClient.connect(List.of(member.address()))) {
            client.append(PAYLOAD.getBytes(UTF_8));
        }
    }

    @AfterAll
    static void stop() throws Exception {
        member.close();
    }

    @Test
    void standardOutputIsEscapedIfItIsATerminalWhateverTheOtherStreamsAre() throws Exception {
        assertThat(onTerminal("pando tail --via $VIA </dev/null 2>/dev/null")).isEqualTo(ESCAPED + "\r\n");
    }

    @Test
    void aPipeGetsTheBytesEvenIfTheOtherStreamsAreTerminals() throws Exception {
        assertThat(onTerminal("pando tail --via $VIA | cat >piped")).isEmpty();

        assertThat(folder.resolve("piped")).hasBinaryContent((PAYLOAD + "\n").getBytes(UTF_8));
    }

    @Test
    void dumpQuotesPayloadsWhereverItWritesAndLeavesPipedJsonAlone() throws Exception {
        Path data = folder.resolve("stopped");
        try (Member stopped = Raft.options().dataDir(data).start(":0")) {
            stopped.log().append(PAYLOAD.getBytes(UTF_8));
        }
        Cli cli = new Cli(PandoFacade.PANDO);

        assertThat(cli.run("dump", data.toString())).isZero();
        assertThat(cli.out()).contains(" data \"" + ESCAPED.replace("001b", "001B") + "\"\n");
        assertThat(cli.run("dump", data.toString(), "--json")).isZero();
        assertThat(cli.out()).contains("\u009b31m \u202egrün\u007f");
    }

    @Test
    void errorsAndStackTracesAreEscapedOnATerminal() throws Exception {
        String shown = onTerminal("pando members --verbose --via \"$(printf 'a\\033[2J:1')\" >/dev/null");

        assertThat(shown)
                .startsWith("pando members: The address 'a\\u001b[2J:1' has")
                .contains("IllegalArgumentException: The address 'a\\u001b[2J:1' has")
                .doesNotContain("\u001b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        append --via $VIA /dev/zero   | 1 | line 1 exceeds the maximum entry size of 1,048,576 bytes
        shell --via $VIA </dev/zero   | 1 | line 1 is longer than 2,162,688 characters
        start --listen :0 --data d --http :0 --http-token-file /dev/zero | 2 | /dev/zero is not UTF-8 text: it has zero bytes
        status --via $VIA --tls-cert /dev/zero --tls-key /dev/zero --tls-ca /dev/zero | 2 | /dev/zero is larger than 1 MiB
        """)
    void anEndlessLineIsRejected(String command, int exitCode, String message) throws Exception {
        // The file size limit stops a command that copies the input from filling the disk.
        String shown = run("sh", "-c", "ulimit -f 65536; " + definition() + "pando " + command + "; echo exit $?");

        assertThat(shown).hasLineCount(2).contains(message).endsWith("exit " + exitCode + "\n");
    }

    @Test
    void aMemberThatWaitsForItsPeersExitsWithZeroOnSigterm() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String other = "127.0.0.1:" + peer.getLocalPort();
            List<String> command =
                    CliProcess.command("run", "--peers", other, "--advertise", "127.0.0.1:1", "--listen", ":0");
            command.addAll(List.of("--data", folder.resolve("waiting").toString()));
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                peer.setSoTimeout(120_000);
                peer.accept().close();

                process.destroy();

                assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
                assertThat(process.exitValue()).isZero();
            } finally {
                process.destroyForcibly();
            }
        }
    }

    private static String onTerminal(String command) throws Exception {
        return run("script", "-qc", definition() + command, "/dev/null");
    }

    /** Defines the shell function {@code pando}. */
    private static String definition() {
        return CliProcess.command(List.of("-Xmx32m", "-XX:+NeverActAsServerClassMachine")).stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "pando() { ", " \"$@\"; }; "));
    }

    private static String run(String... command) throws Exception {
        Path shown = folder.resolve("shown");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(shown.toFile());
        builder.environment().put("VIA", member.address());
        builder.environment().put("SHELL", "/bin/sh");
        builder.environment().remove("JAVA_TOOL_OPTIONS"); // the JVM announces it on standard error
        Process process = builder.start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        return Files.readString(shown);
    }
}
