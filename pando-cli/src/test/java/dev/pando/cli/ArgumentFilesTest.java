package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Arguments of the form {@code @FILE}. */
final class ArgumentFilesTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "ISO-8859-1"})
    void aFileThatIsNotUtf8IsAUsageError(Charset charset) throws IOException {
        Path file = Files.writeString(folder.resolve("options"), "--data grün", charset);

        assertThat(cli.run("recover", "@" + file)).isEqualTo(2);

        assertThat(cli.err()).contains(file + " is not UTF-8 text", "Save it as UTF-8");
    }

    @Test
    void aFileMayHaveAByteOrderMark() throws IOException {
        Path file = Files.writeString(folder.resolve("options"), "\ufeff--via a:1\r\n--timeout 2s\r\n");

        assertThat(cli.run("members", "@" + file)).as(cli.err()).isZero();

        assertThat(cluster.calls).startsWith("connect [a:1] for PT2S");
    }

    @Test
    void anOversizedFileIsAUsageError() throws IOException {
        Path file = Files.writeString(folder.resolve("options"), "--via a:1" + " ".repeat(4 << 20));

        assertThat(cli.run("members", "@" + file)).isEqualTo(2);

        assertThat(cli.err())
                .isEqualTo("pando: the argument file " + file + " exceeds the limit of 4 MiB for all argument files."
                        + " Check the name, or write @@ for an argument that starts with @.\n");
        assertThat(cluster.calls).isEmpty();
    }

    @Test
    void anEscapedArgumentIsNotExpanded() throws IOException {
        Path file = Files.writeString(folder.resolve("name"), "other");

        assertThat(cli.run("recover", "--data", "@@" + file)).as(cli.err()).isZero();

        assertThat(cluster.calls).containsExactly("recover @" + file, "close");
    }

    @Test
    void theSyntaxIsThatOfPicocli() throws IOException {
        Path outer = folder.resolve("outer");
        Path inner = Files.writeString(folder.resolve("inner"), "inner '@" + outer + "'");
        Files.writeString(outer, """
                # a comment
                one "two words" 'a\\tb' "" c:\\dir 1.5 x#y
                @@at @ @missing "@%s" "@%1$s" "unclosed
                last""".formatted(inner));
        String[] arguments = {"first", "@" + outer, "@" + inner, "@@x", "@", "@" + folder.resolve("missing")};

        List<String> expected = new CommandLine(CommandSpec.create())
                .setUnmatchedArgumentsAllowed(true)
                .parseArgs(arguments)
                .expandedArgs();

        assertThat(ArgumentFiles.expand(arguments)).containsExactlyElementsOf(expected);
    }
}
