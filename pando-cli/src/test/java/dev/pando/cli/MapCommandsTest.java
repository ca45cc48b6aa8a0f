package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.MapTransaction;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.testsupport.ChildJvm;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
 * Runs {@code get}, {@code put}, {@code delete} and {@code list} against one real member. Each test has its own keys.
 */
@SuppressWarnings("NullAway.Init")
@Tag("real-clock")
@Tag("extended")
final class MapCommandsTest {
    private static final byte[] BINARY = {0, (byte) 0xff, '\r', '\n', (byte) 0xc3};

    @TempDir
    private static Path folder;

    private static MemberInProcess member;
    private static PandoClient client;
    private static ReplicatedMap map;

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @BeforeAll
    static void start() throws Exception {
        member = MemberInProcess.run("start", folder.resolve("1"), "--map", "settings", "--http", "127.0.0.1:0");
        client = PandoClient.connect(member.address());
        map = ReplicatedMap.of(client, "settings");
    }

    @AfterAll
    static void stop() {
        client.close();
        member.close();
    }

    private int run(String command, String... more) {
        return cli.run(Stream.concat(Stream.of(command, "--via", member.address()), Stream.of(more))
                .toArray(String[]::new));
    }

    private String output(String command, String... more) {
        assertThat(run(command, more)).as(cli.err()).isZero();
        assertThat(cli.err()).isEmpty();
        return cli.out();
    }

    private static long version(String key) {
        return map.get(key).orElseThrow().version();
    }

    private static byte[] stored(String key) {
        return map.get(key).orElseThrow().bytes();
    }

    @Test
    void putGetAndDeleteNeedNoMapName() {
        assertThat(output("put", "colour", "dark grün")).isEqualTo(version("colour") + "\n");
        for (String consistency : List.of("linearizable", "lease", "local")) {
            assertThat(output("get", "colour", "--consistency", consistency)).isEqualTo("dark grün\n");
        }
        assertThat(output("get", "colour", "--json"))
                .isEqualTo("{\"key\":\"colour\",\"version\":" + version("colour") + ",\"value\":\"dark grün\"}\n");
        assertThat(output("delete", "colour")).isEqualTo("deleted\n");
        assertThat(output("delete", "colour", "--json")).isEqualTo("{\"key\":\"colour\",\"deleted\":false}\n");

        assertThat(run("get", "colour")).isEqualTo(8);
        assertThat(cli.out()).isEmpty();
        assertThat(cli.err()).isEqualTo("pando get: 'colour' has no value\n");
    }

    @Test
    void standardInputIsStoredByteForByte() {
        cli.in(BINARY);
        output("put", "binary");
        cli.in("line\n".getBytes(UTF_8));
        output("put", "dash", "-");
        cli.in(BINARY);
        output("put", "empty", "");

        output("get", "binary", "--raw");
        assertThat(cli.outBytes()).isEqualTo(BINARY);
        assertThat(output("get", "binary", "--json")).endsWith(",\"valueBase64\":\"AP8NCsM=\"}\n");
        assertThat(output("get", "dash", "--raw")).isEqualTo("line\n");
        assertThat(output("get", "empty")).isEqualTo("\n");
    }

    @Test
    void endlessInputIsRejected() {
        cli.in(new InputStream() {
            @Override
            public int read() {
                return 'x';
            }

            @Override
            public int read(byte[] target, int offset, int length) {
                return length;
            }
        });

        assertThat(run("put", "endless")).isEqualTo(1);

        assertThat(cli.err()).hasLineCount(1).contains("maximum entry size of 1,048,576 bytes");
        assertThat(map.get("endless")).isEmpty();
    }

    @Test
    void keysAndValuesAfterTwoDashesAreTakenAsTyped() throws Exception {
        String existingFile = "@" + Files.writeString(folder.resolve("words"), "other");

        output("put", "--", "--json", existingFile);
        output("put", "--", "@@key", "-h");
        output("put", "negative", "-5");
        output("put", "handle", "@no-such-file");

        assertThat(output("get", "--", "--json")).isEqualTo(existingFile + "\n");
        assertThat(stored("@@key")).asString(UTF_8).isEqualTo("-h");
        assertThat(stored("negative")).asString(UTF_8).isEqualTo("-5");
        assertThat(stored("handle")).asString(UTF_8).isEqualTo("@no-such-file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pass#word\n", "", "-5", "-----BEGIN"})
    void anArgumentFileIsNotMistakenForAValue(String content) throws Exception {
        Path file = Files.writeString(folder.resolve("value"), content);

        assertThat(run("put", "from-file", "@" + file)).isEqualTo(2);

        assertThat(cli.err()).hasLineCount(1).contains("`pando put KEY < " + file + "`");
        assertThat(map.get("from-file")).isEmpty();
    }

    @Test
    void anArgumentFileIsNotMistakenForAValueInTheShell() throws Exception {
        Path file = Files.writeString(folder.resolve("value"), "pass#word");
        cli.in(("put from-file '@" + file + "'\n").getBytes(UTF_8));

        assertThat(run("shell")).isEqualTo(2);

        assertThat(map.get("from-file")).isEmpty();
    }

    @Test
    void aValueThatStartsWithTwoAtSignsIsNotShortened() {
        assertThat(run("put", "hunk", "@@ -1 +1 @@")).isEqualTo(2);

        assertThat(cli.err()).hasLineCount(1).contains("Write -- before");
        assertThat(map.get("hunk")).isEmpty();
    }

    @Test
    void anArgumentFileSuppliesOptions() throws Exception {
        Path options = Files.writeString(folder.resolve("options"), "# cluster\n--via " + member.address());

        assertThat(cli.run("put", "with-options", "v", "@" + options)).isZero();

        assertThat(stored("with-options")).asString(UTF_8).isEqualTo("v");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        put    | k -hello           | Unknown option: '-hello'
        put    | k v --ttl 0        | --ttl must be at least 1ms
        put    | k v --if-version -1| --if-version must be at least 0, not -1
        put    | ' v'               | KEY must not be empty
        delete | k --if-version 0   | --if-version must be at least 1, not 0
        list   | --limit -1         | --limit must be at least 0, not -1
        watch  | k --after -1       | --after must be at least 0, not -1
        """)
    void mistakesAreUsageErrors(String command, String arguments, String message) {
        assertThat(run(command, arguments.split(" "))).isEqualTo(2);

        assertThat(cli.err()).hasLineCount(1).contains(message);
    }

    @Test
    void conditionalWritesChangeOnlyTheExpectedVersion() {
        String first = output("put", "lock", "a", "--if-version", "0").strip();

        assertThat(run("put", "lock", "b", "--if-version", "0", "--json")).isEqualTo(9);
        assertThat(cli.out()).isEqualTo("{\"key\":\"lock\",\"version\":" + first + ",\"done\":false}\n");
        assertThat(cli.err()).startsWith("pando put: 'lock' has version " + first + ", but --if-version is 0;");
        String second =
                output("put", "lock", "c", "--if-version", first, "--ttl", "1h").strip();
        assertThat(run("delete", "lock", "--if-version", first)).isEqualTo(9);
        assertThat(cli.out()).isEmpty();
        assertThat(Json.parse(output("get", "lock", "--json")).toString())
                .isEqualTo(String.format(
                        Locale.ROOT,
                        "{\"key\":\"lock\",\"version\":%s,\"value\":\"c\",\"expiresAtMs\":%d}",
                        second,
                        map.get("lock").orElseThrow().expiresAtMs()));
        assertThat(output("delete", "lock", "--if-version", second)).isEqualTo("deleted\n");
        assertThat(run("delete", "lock", "--if-version", second)).isEqualTo(9);
    }

    @Test
    void listsPageByPage() {
        List<String> keys = IntStream.range(0, 2_100)
                .mapToObj(number -> String.format(Locale.ROOT, "page/%04d", number))
                .toList();
        for (int first = 0; first < keys.size(); first += 700) {
            MapTransaction<byte[]> batch = map.transaction();
            keys.subList(first, first + 700).forEach(key -> batch.put(key, new byte[] {'v'}));
            assertThat(batch.commit().done()).isTrue();
        }
        map.put("page0", new byte[0]);

        assertThat(output("list", "page/").lines().toList())
                .isEqualTo(keys.stream().map(key -> key + "\tv").toList());
        assertThat(output("list", "page/", "--keys-only", "--limit", "1001")
                        .lines()
                        .toList())
                .isEqualTo(keys.subList(0, 1_001));
        assertThat(output("list", "page/", "--limit", "1", "--json")).isEqualTo(output("get", "page/0000", "--json"));
        assertThat(output("list", "page0", "--keys-only", "--json"))
                .isEqualTo("{\"key\":\"page0\",\"version\":" + version("page0") + "}\n");
        assertThat(output("list", "page/none")).isEmpty();
    }

    @Test
    void controlCharactersBreakNeitherLinesNorTerminals() {
        map.put("odd/\u001b[2J\t", BINARY);
        map.put("odd/title", "\u001b]0;é\u0007".getBytes(UTF_8));

        assertThat(output("list", "odd/").lines())
                .containsExactly(
                        "odd/\\u001b[2J\\u0009\t\\u0000\\xff\\u000d\\u000a\\xc3", "odd/title\t\\u001b]0;é\\u0007");
        cli.onTerminal();
        assertThat(output("get", "odd/title")).isEqualTo("\\u001b]0;é\\u0007\n");
        assertThat(run("get", "odd/\u001b")).isEqualTo(8);
        assertThat(cli.err()).isEqualTo("pando get: 'odd/\\u001b' has no value\n");
    }

    @Test
    void valuesAreInterchangeableWithHttp() throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(member.http()).resolve("/map/http%2F%C3%A9"));
        cli.in(BINARY);
        String version = output("put", "http/é").strip();

        HttpResponse<byte[]> read = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        assertThat(read.body()).isEqualTo(BINARY);
        assertThat(read.headers().firstValue("ETag")).contains('"' + version + '"');

        byte[] other = {(byte) 0xfe, '\n'};
        request.PUT(HttpRequest.BodyPublishers.ofByteArray(other));
        http.send(request.build(), HttpResponse.BodyHandlers.discarding());
        output("get", "http/é", "--raw");
        assertThat(cli.outBytes()).isEqualTo(other);
    }

    @Test
    void theShellHasTheSameCommands() {
        cli.in("""
                put sh/empty ''
                put sh/dash -
                put sh/quotes "a '' b" --if-version 0
                put -- sh/at @@x
                list sh/
                put sh/none
                """.getBytes(UTF_8));

        assertThat(run("shell")).isEqualTo(2);

        assertThat(cli.out().lines().skip(4))
                .containsExactly("sh/at\t@@x", "sh/dash\t-", "sh/empty\t", "sh/quotes\ta '' b");
        assertThat(cli.err()).startsWith("put: Missing required parameter: 'VALUE'");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("slow")
    void nonAsciiArgumentsKeepTheirBytesInTheCLocale() throws Exception {
        assertThat(putInCLocale("\\303\\251", "\\303\\274")).matches("0: \\d+\n");
        assertThat(stored("é")).asString(UTF_8).isEqualTo("ü");

        assertThat(putInCLocale("latin", "\\351")).startsWith("2: pando: argument 5 is not valid UTF-8.");
    }

    /** Returns the exit code and the output. The shell builds the arguments, whatever this JVM's locale. */
    private static String putInCLocale(String key, String value) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        "sh",
                        "-c",
                        "exec \"$0\" -XX:TieredStopAtLevel=1 -cp \"$1\" dev.pando.cli.Main put --via \"$2\""
                                + " \"$(printf \"$3\")\" \"$(printf \"$4\")\"",
                        ChildJvm.JAVA,
                        ChildJvm.CLASS_PATH,
                        member.address(),
                        key,
                        value)
                .redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C");
        builder.environment().remove("JAVA_TOOL_OPTIONS"); // the JVM would announce it
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return process.waitFor() + ": " + output;
    }
}
