package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.options.ClientOptions;
import dev.pando.cli.support.PandoFacade;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jline.reader.Candidate;
import org.jline.reader.impl.DefaultParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code pando shell} against a fake cluster, and against a real member with a map. */
@Tag("real-clock")
@Tag("extended")
final class ShellTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    private int shell(String lines) {
        return cli.in(lines.getBytes(UTF_8)).run("shell", "--via", "127.0.0.1:10240");
    }

    @Test
    void runsLinesInOrderAgainstOneCluster() {
        assertThat(shell("append hello world\n\n# nothing\nappend 'two  spaces'\nmembers\n"))
                .isZero();

        assertThat(cluster.payloads()).containsExactly("hello world", "two  spaces");
        assertThat(cli.out()).startsWith("4\n5\n").contains("is the leader in term 1");
        assertThat(cli.err()).isEmpty();
    }

    @Test
    void appendIgnoresEmptyQuotes() {
        assertThat(shell("append a '' b\nappend ''\n")).isEqualTo(2);

        assertThat(cluster.payloads()).containsExactly("a b");
    }

    @Test
    void endsWithTheFirstLineThatFails() {
        assertThat(shell("stauts\nappend never\n")).isEqualTo(2);

        assertThat(cluster.payloads()).isEmpty();
        assertThat(cli.err()).hasLineCount(1).contains("Did you mean `status`", "`--help` shows the usage.");
    }

    @Test
    void helpListsTheCommandsOrDescribesOne() {
        assertThat(shell("help\nhelp tail\n")).isZero();

        assertThat(cli.out()).containsSubsequence("Commands:", "transfer", "Usage:", "tail", "--follow");
    }

    @Test
    void exitSkipsTheRemainingLines() {
        assertThat(shell("exit\nappend never\n")).isZero();

        assertThat(cluster.payloads()).isEmpty();
    }

    @Test
    void completesCommandsAndOptions() {
        try (Shell shell = new Shell(cli.environment(), new ClientOptions(), "map", Map.of())) {
            assertThat(completed(shell, "tr")).containsExactly("transfer");
            assertThat(completed(shell, "tail --fo")).containsExactly("--follow");
        }
    }

    private static List<String> completed(Shell shell, String line) {
        List<Candidate> candidates = new ArrayList<>();
        shell.complete(new DefaultParser().parse(line, line.length()), candidates);
        return candidates.stream().map(Candidate::value).toList();
    }

    @Test
    void getsPutsAndDeletesMapKeys(@TempDir Path data) throws Exception {
        try (MemberInProcess member = MemberInProcess.run("start", data.resolve("1"), "--map", "settings")) {
            Cli real = new Cli(PandoFacade.PANDO);
            String lines = "put colour 'dark green'\nget colour\ndelete colour\ndelete colour\nget colour\n";

            assertThat(real.in(lines.getBytes(UTF_8)).run("shell", "--via", member.address(), "--map", "settings"))
                    .isEqualTo(1);

            assertThat(real.out().lines().skip(1)).containsExactly("dark green", "deleted", "'colour' had no value");
            assertThat(real.err()).contains("get: 'colour' has no value");
        }
    }
}
