package dev.pando.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.cli.options.HttpServerOptions;
import dev.pando.cli.support.PandoFacade;
import dev.pando.http.HttpOptions;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Options, shell scripts and token files as people type and save them. */
@Tag("slow")
final class TypedInputTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        resume --listen=:0 --data=d | --segment          | 1GiB      | 1073741824
        resume --listen=:0 --data=d | --compact-after    | 64MB      | 67108864
        resume --listen=:0 --data=d | --compact-after    | 4g        | 4294967296
        resume --listen=:0 --data=d | --snapshot-rate    | 3 GB/s    | 3221225472
        resume --listen=:0 --data=d | --scrub-rate       | 0.5MiB/s  | 524288
        resume --listen=:0 --data=d | --election-timeout | 1.5s      | PT1.5S
        tail --via=h:1              | --from             | 1,234,567 | 1234567
        """)
    void optionsTakeUnitsAndSeparators(String command, String option, String typed, String value) {
        String[] arguments = (command.replace(' ', '\n') + "\n" + option + "=" + typed)
                .lines()
                .toArray(String[]::new);
        List<CommandLine> parsed =
                Main.commandLine(cli.environment()).parseArgs(arguments).asCommandLineList();

        Object actual = parsed.get(parsed.size() - 1)
                .getCommandSpec()
                .findOption(option)
                .getValue();

        assertThat(actual).hasToString(value);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--via|a:1, b:2", "--via= a:1 ,\tb:2, ", "--via|a:1,|b:2", "--via|a:1|,|b:2", "--via=a:1,|b:2"})
    void aListMayHaveSpacesWithOrWithoutQuotes(String words) {
        assertThat(cli.run(("members|" + words + "|--timeout|1.5s").split("\\|", -1)))
                .as(cli.err())
                .isZero();

        assertThat(cluster.calls).startsWith("connect [a:1, b:2] for PT1.5S");
    }

    @Test
    void aWordAfterATrailingCommaRemainsAParameterIfItCanBeOne() throws IOException {
        Path file = Files.writeString(folder.resolve("input"), "line\n");

        assertThat(cli.run("append", "--via", "a:1,", file.toString())).isZero();
        assertThat(cli.run("append", "--via", "a:1,", "b:2", file.toString())).isZero();

        assertThat(cluster.payloads()).containsExactly("line", "line");
        assertThat(cluster.calls).containsExactly("connect [a:1] for PT10S", "connect [a:1, b:2] for PT10S");
    }

    @Test
    void theShellTakesTheSameListsAndLeavesOtherCommasAlone() {
        byte[] script = "append one, two\nmembers --via c:3, d:4 --timeout '2 min'\nput key a, b\n".getBytes(UTF_8);

        assertThat(cli.in(script).run("shell", "--via", "a:1, b:2")).isEqualTo(2);

        assertThat(cluster.payloads()).containsExactly("one, two");
        assertThat(cluster.calls).startsWith("connect [a:1, b:2] for PT10S", "connect [c:3, d:4] for PT2M");
        assertThat(cli.err()).startsWith("put: Unmatched argument at index 3: 'b'");
    }

    @Test
    void theHelpStatesTheUnits() {
        assertThat(cli.run("start", "--help")).isZero();

        assertThat(cli.out()).contains("1k, 1KB and 1KiB are all 1,024 bytes", "ms, s, m, h or d");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "members --via URL",
                "join --listen :0 --data DIR --via URL",
                "replace abcd --listen :0 --data DIR --via URL",
                "start --data DIR --listen URL",
                "start --data DIR --listen :0 --advertise URL",
                "start --data DIR --listen :0 --http URL"
            })
    void aUrlIsCalledAUrl(String command) {
        Cli real = new Cli(PandoFacade.PANDO);
        String[] arguments = Stream.of(command.split(" "))
                .map(word -> word.replace("URL", "http://127.0.0.1:0/").replace("DIR", folder.toString()))
                .toArray(String[]::new);

        assertThat(real.run(arguments)).isIn(1, 2);

        assertThat(real.err()).contains("'http://127.0.0.1:0/' is a URL", "for example 127.0.0.1:0.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "ISO-8859-1"})
    void scriptsAndTokenFilesInAnotherEncodingAreRejected(Charset charset) {
        assertThat(cli.in("append grün\r\n".getBytes(charset)).run("shell", "--via", "h:1"))
                .isEqualTo(2);
        assertThat(cli.err()).contains("Save it as UTF-8");
        assertThat(cluster.payloads()).isEmpty();

        assertThatThrownBy(() -> token("0123456789abcdef\u00a0".getBytes(charset)))
                .hasMessageContaining("Save it as UTF-8");
    }

    @Test
    void scriptsAndTokenFilesMayBeSavedOnWindows() throws IOException {
        byte[] script = "\ufeffappend grün\r\n\r\nappend \u0a0d\u010a\rappend last".getBytes(UTF_8);
        assertThat(cli.in(script).run("shell", "--via", "h:1")).as(cli.err()).isZero();
        assertThat(cluster.payloads()).containsExactly("grün", "\u0a0d\u010a", "last");

        HttpOptions options = token("\ufeff\r\n 0123456789abcdef\u00a0\r\nignored\r\n".getBytes(UTF_8));
        // The options do not reveal their token, but they reject a second one that equals it.
        assertThatThrownBy(() -> options.readToken("0123456789abcdef")).hasMessageContaining("are the same");
    }

    private HttpOptions token(byte[] content) throws IOException {
        Path file = Files.write(folder.resolve("token"), content);
        return CommandLine.populateCommand(
                        new HttpServerOptions(), "--http", ":0", "--http-token-file", file.toString())
                .options(List.of(), null)
                .orElseThrow();
    }

    @Test
    void aScriptLineThatIsNotUnicodeIsRejectedRatherThanAltered() {
        byte[] script = "append a\r\nappend grün\r\nappend b\r\n".getBytes(ISO_8859_1);

        assertThat(cli.in(script).run("shell", "--via", "h:1")).isEqualTo(2);

        assertThat(cluster.payloads()).containsExactly("a");
        assertThat(cli.err())
                .isEqualTo(
                        "pando shell: line 2 was not run, because the script is not UTF-8 text. Save it as UTF-8.\n");
    }

    @Test
    void aScriptLineMayBeAsLongAsAnEntry() {
        cluster.largestPayload = 2 << 20;
        cluster.announcedMaxEntryBytes = 2 << 20;
        String text = "x".repeat(2 << 20);

        assertThat(cli.in(("append " + text).getBytes(UTF_8)).run("shell", "--via", "h:1"))
                .isZero();

        assertThat(cluster.payloads()).containsExactly(text);
    }
}
