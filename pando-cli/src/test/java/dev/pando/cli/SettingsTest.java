package dev.pando.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.StartException;
import dev.pando.cli.settings.SettingKeys;
import dev.pando.cli.support.PandoFacade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;

/** Options from {@code PANDO_*} variables and a configuration file. */
@Tag("slow")
@Tag("real-clock")
final class SettingsTest {
    private static final String START = "start --listen :0 --data d";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @Test
    void aFlagOverridesAVariableWhichOverridesTheFile() throws IOException {
        configure("listen = :1\ndata = /d\npriority = 1\nmap = file\nelection-timeout = 2s");
        cli.variable("PANDO_PRIORITY", "2").variable("PANDO_MAP", "variable").variable("PANDO_LISTEN", "");

        assertThat(values("resume --map flag", "listen data priority map election-timeout max-entry"))
                .containsExactly(":1", Path.of("/d"), 2, List.of("flag"), Duration.ofSeconds(2), 1 << 20);
    }

    @Test
    void aHostReadsItsFleetSettingsAndClientsReachTheHostsThatItJoins() throws IOException {
        configure("listen = :1\ndata = /d\njoin = a, b:2\nreplace-after = 30m");

        assertThat(values("status", "via")).containsExactly(List.of("a:10240", "b:2"));
        cli.variable("PANDO_ZONE", "rack-1").variable("PANDO_PEERS", "a c");
        assertThat(values("host", "peers join zone replace-after"))
                .containsExactly(List.of("a", "c"), List.of("a:10240", "b:2"), "rack-1", Duration.ofMinutes(30));
    }

    @Test
    void theConfigFlagOverridesItsVariable() throws IOException {
        Path other = Files.writeString(folder.resolve("other.conf"), "via = b:2");
        configure("via = a:1\ntimeout = 1s");

        assertThat(values("status --config " + other, "via timeout"))
                .containsExactly(List.of("b:2"), Duration.ofSeconds(10));
    }

    @Test
    void aListFromAHigherLayerReplacesTheLowerOne() throws IOException {
        configure("via = a:1");
        cli.variable("PANDO_VIA", "b:2, c:3");

        assertThat(values("status", "via")).containsExactly(List.of("b:2", "c:3"));
        assertThat(values("status --via d:4", "via")).containsExactly(List.of("d:4"));
    }

    @Test
    void aMemberItsClientsAndTheOfflineCommandsShareOneFile() throws Exception {
        String settings = "data = member\nmap = settings\nsegment = 64KiB\n";
        Path file = configure(settings);
        Cli real = new Cli(PandoFacade.PANDO).variable("PANDO_CONFIG", file.toString());
        try (MemberInProcess member =
                MemberInProcess.run("start", folder.resolve("member"), "--config", file.toString())) {
            configure(settings + "via = " + member.address());

            assertThat(real.in("put k v\nget k\ncompact\n".getBytes(UTF_8)).run("shell"))
                    .isZero();
            assertThat(real.out().lines().skip(1).findFirst()).hasValue("v");
            assertThat(real.out()).contains(member.address() + "): the log starts at index ");
        }
        assertThat(real.run("verify")).isZero();
        assertThat(real.err()).isEmpty();
    }

    @Test
    void clientsTakeTlsSettings() throws IOException {
        configure("via = a:1\ntls-cert = tls/c.pem\ntls-key = ~/k.pem");
        cli.variable("PANDO_TLS_CA", "ca.pem");

        assertThat(values("tail", "tls-cert tls-key tls-ca"))
                .containsExactly(
                        folder.resolve("tls/c.pem"),
                        Path.of(System.getProperty("user.home"), "k.pem"),
                        Path.of("ca.pem"));
    }

    @Test
    void clientsFallBackToPeers() throws IOException {
        configure("peers = a, b:2, ::1, [::2], [::3]:3");

        assertThat(values("run", "peers")).containsExactly(List.of("a", "b:2", "::1", "[::2]", "[::3]:3"));
        assertThat(values("status", "via"))
                .containsExactly(List.of("a:10240", "b:2", "[::1]:10240", "[::2]:10240", "[::3]:3"));
        cli.variable("PANDO_VIA", "c:3");
        assertThat(values("status", "via")).containsExactly(List.of("c:3"));
    }

    @Test
    void viaHasTheDefaultPortOfPeersWhereverItIsGiven() {
        List<String> completed = List.of("localhost:10240", "[::1]:10240", ":2", "LOCALHOST:3", "10240");
        String typed = "localhost,::1,:2,LOCALHOST:3,10240";

        for (String command : List.of("get k", "leave", "join --listen :0 --data d")) {
            assertThat(values(command + " --via " + typed, "via")).containsExactly(completed);
        }
        cli.variable("PANDO_VIA", typed);
        assertThat(values("status", "via")).containsExactly(completed);
    }

    @Test
    void anUnreachablePeerWithoutAPortIsTracedToItsSetting() {
        cluster.connectFailure = new NoLeaderException("No member responded at localhost:10240.");

        assertThat(cli.variable("PANDO_PEERS", "localhost").run("status")).isEqualTo(4);

        assertThat(cli.err()).contains("(via is set by PANDO_PEERS)");
    }

    @Test
    void aFailureThatOnlyMentionsAnAddressIsNotTracedToVia() {
        cluster.connectFailure = new NotDoneException("The member at localhost:10240 is busy.");

        assertThat(cli.variable("PANDO_VIA", "localhost:10240").run("status")).isEqualTo(1);

        assertThat(cli.err().strip()).isEqualTo("pando status: The member at localhost:10240 is busy.");
    }

    @Test
    void runDoesNotMakeAVoterOfAConfiguredReplica() throws IOException {
        configure("peers = localhost:1\nadvertise = localhost:2\nreplica = true");
        cluster.opener = options -> {
            throw new StartException("replica: " + options.isReadReplica());
        };

        assertThat(cli.run("run")).isEqualTo(1);

        assertThat(cli.err()).isEqualTo("pando run: replica: true\n");
    }

    @Test
    void aSwitchThatIsBothConfiguredAndGivenStaysOn() throws IOException {
        Path file = Files.writeString(folder.resolve("other.conf"), "insecure = true");
        cli.variable("PANDO_REPLICA", "true").variable("PANDO_VERBOSE", "true");
        String join = "join --via :1 --listen :0 --data d --config " + file;

        assertThat(values(join + " --insecure --replica --verbose", "insecure replica verbose"))
                .containsExactly(true, true, true);
    }

    @Test
    void aHigherLayerOverridesItsAlternativesBelow() throws IOException {
        configure("tls-cert = /c\ntls-key = /k\ntls-ca = /ca");
        String tls = "tls-cert tls-key tls-ca tls-keystore";

        assertThat(values(START + " --tls-keystore /s", tls))
                .containsExactly(null, null, Path.of("/ca"), Path.of("/s"));
        assertThat(values(START + " --insecure", tls)).containsOnlyNulls();
        assertThat(values(START + " --insecure=false", tls))
                .containsExactly(Path.of("/c"), Path.of("/k"), Path.of("/ca"), null);
        cli.variable("PANDO_TLS_KEYSTORE", "/v");
        assertThat(values(START, tls)).containsExactly(null, null, Path.of("/ca"), Path.of("/v"));
        configure("insecure = true");
        assertThat(values(START, "insecure")).containsExactly(false);
    }

    @Test
    void aVariableCannotTurnOffTheFilesTls() throws IOException {
        Path file = configure("tls-cert = /c\ntls-key = /k\ntls-ca = /ca");

        assertThat(cli.variable("PANDO_INSECURE", "true").run(START.split(" "))).isEqualTo(2);

        assertThat(cli.err()).contains("(insecure is set by PANDO_INSECURE, tls-cert is set by " + file + ":1, ");
        assertThat(cluster.calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "via=a:1,b:2\ntls-name=n",
                "\ufeff# comment\r\n\r\n  via = a:1 , b:2,  \r\n\ttls-name\t=\tn\u00a0\r\n",
                "---\nvia: [a:1, 'b:2']  # comment\ntls-name: \"n\" # comment",
                "via:\n  - a:1\n  - b:2\ntls.name : n",
                "via = \"a:1\", \"b:2\"\nTLS_NAME = \u201cn\u201d\ntimeout =",
                "via = a:1, \\\n  b:2\n! comment\n; comment\ntls-name n",
                "--via a:1 b:2\n--tls-name=n",
                "export PANDO_VIA='a:1,b:2'\nPANDO_TLS_NAME=n"
            })
    void theFileIsReadAsPeopleWriteIt(String text) throws IOException {
        configure(text);
        assertThat(values("status", "via tls-name")).containsExactly(List.of("a:1", "b:2"), "n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"${sys:user.home}", "a$$b$", "$${x}", "C:\\new\\users\\", "a#b=c", "it's", "größe"})
    void aValueStaysAsItWasWritten(String value) throws IOException {
        configure("map = " + value + "\npriority = 3");
        cli.variable("PANDO_TLS_NAME", value);

        assertThat(values(START, "map tls-name priority")).containsExactly(List.of(value), value, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "a, b", "[a]", "a\\,b", "a,"})
    void aMapOrLockTableValueIsOneName(String name) throws IOException {
        configure("map = " + name);
        cli.variable("PANDO_LOCKS", name);

        assertThat(values(START, "map locks")).containsExactly(List.of(name), List.of(name));
    }

    @ParameterizedTest
    @CsvSource({"insecure, true", "insecure = TRUE, true", "insecure: yes, true", "insecure=0, false"})
    void switchesTakeTheUsualWords(String line, boolean expected) throws IOException {
        configure(line);

        assertThat(values(START, "insecure")).containsExactly(expected);
        assertThat(values(START + " --insecure=false", "insecure")).containsExactly(false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            lisetn = :1    | unknown key 'lisetn'. Did you mean `listen`?
            data-dir = d   | unknown key 'data-dir'. Did you mean `data`?
            colour = red   | unknown key 'colour';
            restore = b    | 'restore' is not a setting; give --restore on the command line;
            force = true   | 'force' is not a setting; give --force on the command line;
            data           | 'data' has no value; write `data = VALUE`;
            [member]       | expected `key = value`;
            VIA = b:2      | 'via' is already set at FILE:2; remove one of them, or separate the values of a list with commas;
            """)
    void aBadLineIsAnErrorThatNamesIt(String line, String message) throws IOException {
        Path file = configure("# comment\nvia = a:1\n" + line);

        assertThat(cli.run("status", "--via", "c:3")).isEqualTo(2);

        assertThat(cli.err().lines())
                .containsExactly("pando status: " + file + ":3: " + message.replace("FILE", file.toString())
                        + " `pando status --help` shows the usage.");
        assertThat(cli.run("status", "--help")).isZero();
        assertThat(cli.run("version")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "priority, high",
        "priority, 101",
        "election-timeout, 1ms",
        "max-entry, 1GiB",
        "insecure, maybe",
        "max-connections, 0",
        "snapshot-rate, 1",
        "tls-name, n"
    })
    void aBadValueIsAnErrorThatNamesItsOrigin(String key, String value) throws IOException {
        Path file = configure("map = m\n" + key + " = " + value);
        assertThat(cli.run(START.split(" "))).isEqualTo(2);
        assertThat(cli.err()).hasLineCount(1).contains(" (" + key + " is set by " + file + ":2); ");

        String variable = SettingKeys.variableOf(key);
        assertThat(cli.variable(variable, value).run(START.split(" "))).isEqualTo(2);
        assertThat(cli.err()).hasLineCount(1).contains(" (" + key + " is set by " + variable + "); ");
    }

    @Test
    void aFailureThatQuotesASettingNamesItsOrigin() {
        Cli real = new Cli(PandoFacade.PANDO).variable("PANDO_LISTEN", "nowhere");

        assertThat(real.run("resume", "--data", folder.toString())).isNotZero();

        assertThat(real.err()).contains("'nowhere' has no port", "(listen is set by PANDO_LISTEN)");
    }

    @Test
    void anUnusableFileIsRejected() throws IOException {
        Path file = configure("#".repeat(65 << 10));
        assertRejected("(from PANDO_CONFIG) exceeds 64 KiB");
        Files.writeString(file, "data = d", UTF_16LE);
        assertRejected("(from PANDO_CONFIG) is not UTF-8 text: it has zero bytes");
        Files.writeString(file, "data = größe", ISO_8859_1);
        assertRejected("(from PANDO_CONFIG) is not UTF-8 text. Save it as UTF-8");
        Files.delete(file);
        assertRejected(file + " (from PANDO_CONFIG) does not exist");
        Files.createDirectory(file);
        assertRejected(file + " (from PANDO_CONFIG) cannot be read");
    }

    @Test
    void onlyAMisspeltOrFlagOnlyVariableCausesAWarning() {
        Stream.of(
                        "JVM JAR OPTIONS ADDRESS SECURITY PATIENCE LISTEN DATA NO_BUILD PORT SERVICE_HOST HTTP_PORT",
                        "PORT_10240_TCP TLS_KEY_PASSWORD TLS_KEYSTORE_PASSWORD TLS_TRUSTSTORE_PASSWORD TIMEUOT JSON")
                .flatMap(names -> Stream.of(names.split(" ")))
                .forEach(name -> cli.variable("PANDO_" + name, "x"));

        assertThat(cli.run("members", "--via", "a:1,", "b:2")).isZero();

        assertThat(cli.err().lines())
                .containsExactly(
                        "pando: ignoring PANDO_JSON, which is not a setting. Give --json on the command line.",
                        "pando: ignoring PANDO_TIMEUOT, which is not a setting. Did you mean PANDO_TIMEOUT?");
    }

    @Test
    void noSettingSelectsWhatADestructiveCommandActsOn() {
        cli.variable("PANDO_VIA", "a:1").variable("PANDO_DATA", folder.toString());

        assertThat(cli.run("leave")).isEqualTo(2);
        assertThat(cli.err()).contains("Missing required option: '--via");
        assertThat(cluster.left).isZero();
        assertThat(cli.run("recover", "--yes")).isEqualTo(2);
        assertThat(cli.err()).contains("Missing required option: '--data");
    }

    @Test
    void theNumberOfShardsIsASettingOfHostsOnly() {
        cli.variable("PANDO_SHARDS", "16");

        assertThat(values("host --listen :0 --data d", "shards")).containsExactly(16);
        assertThat(values("get k --via a:1", "shards")).containsOnlyNulls();
    }

    @Test
    void operationsIgnoreVariables() {
        Stream.of("RESTORE", "ADVANCE_INDEX", "ACCEPT_MIXED_LOG", "EXIT_WITH_STDIN", "YES", "FROM")
                .forEach(name -> cli.variable("PANDO_" + name, "1"));

        assertThat(values(START, "restore advance-index accept-mixed-log exit-with-stdin"))
                .containsExactly(null, null, false, false);
        assertThat(values("retire --via a:1 m", "yes")).containsExactly(false);
    }

    private void assertRejected(String message) {
        assertThat(cli.run("status")).isEqualTo(2);
        assertThat(cli.err()).hasLineCount(1).contains(message);
    }

    private Path configure(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("pando.conf"), text);
        cli.variable("PANDO_CONFIG", file.toString());
        return file;
    }

    /** Parses a command line without running it, and returns the values of the named options. */
    private List<@Nullable Object> values(String line, String keys) {
        CommandSpec command = Main.commandLine(cli.environment())
                .parseArgs(line.split(" "))
                .subcommand()
                .commandSpec();
        return Arrays.asList(Stream.of(keys.split(" "))
                .map(key -> command.findOption("--" + key).<Object>getValue())
                .toArray());
    }
}
