package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.ACCESS_DENIED;
import static dev.pando.cli.ExpectedExitCodes.USAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.PandoClient;
import dev.pando.QuotaExceededException;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedMap;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The CLI with a witness: a member that votes, but runs no state machine. Any other voter is a full voter. */
@Tag("real-clock")
final class WitnessCommandsTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "start                     | cannot bootstrap a cluster",
                "resume --map m            | --witness cannot be combined with --map",
                "resume --priority 1       | --witness cannot be combined with --priority",
                "resume --compact-after 1m | --witness cannot be combined with --compact-after",
                "join --via h:1 --replica  | --witness cannot be combined with --replica",
                "run --peers h:1 --replica | --witness cannot be combined with --replica",
                "host                      | a host cannot be a witness"
            })
    void aContradictionOfTheSettingIsAUsageError(String command, String message) {
        Cli fake = new Cli(new FakeCluster()).variable("PANDO_WITNESS", "true");
        Stream<String> placement = Stream.of("--listen", ":0", "--data", dir.toString());
        String[] arguments =
                Stream.concat(Stream.of(command.split(" ")), placement).toArray(String[]::new);

        assertThat(fake.run(arguments)).isEqualTo(USAGE);
        assertThat(fake.err()).contains(message, "PANDO_WITNESS");
    }

    @Test
    @Tag("slow")
    void aWitnessWithASmallHeapDoesNotLowerTheDefaultQuota() throws Exception {
        try (MemberInProcess a = MemberInProcess.run("start", dir.resolve("a"), "--map", "m", "--map-memory", "24m");
                PandoClient client = PandoClient.connect(a.address())) {
            List<String> command = CliProcess.command(List.of("-Xmx32m"), "join", "--witness", "--json");
            command.addAll(List.of("--via", a.address(), "--listen", "127.0.0.1:0", "--exit-with-stdin"));
            command.addAll(List.of("--data", dir.resolve("w").toString()));
            command.addAll(List.of("--election-timeout", MemberInProcess.ELECTION_TIMEOUT));
            Process witness = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try (BufferedReader out = witness.inputReader(StandardCharsets.UTF_8)) {
                assertThat(out.readLine()).contains("address");
                ReplicatedMap map = ReplicatedMap.of(client, "m");

                // Writes up to 2,000 values of 64 KiB, about five times --map-memory.
                assertThatThrownBy(() -> IntStream.range(0, 2_000).forEach(i -> map.put("k" + i, new byte[64 << 10])))
                        .isInstanceOf(QuotaExceededException.class);

                assertThat(cli.run("quota", "--via", a.address())).isZero();
                assertThat(cli.out()).contains("limit 24.0 MiB (default)");
            } finally {
                witness.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    @Tag("slow")
    void aWitnessIsNoWayAroundTheAccessFile() throws Exception {
        assertThat(cli.run("certs", "127.0.0.1", "--out", dir.resolve("tls").toString()))
                .isZero();
        String memberTls = dir.resolve("tls-holders/member-127.0.0.1").toString();
        String readerTls = dir.resolve("tls-holders/client-admin").toString();
        String policy = Files.writeString(dir.resolve("access"), "grant cert:admin read *\n")
                .toString();
        try (MemberInProcess a = MemberInProcess.run(
                        "start", dir.resolve("a"), "--map", "m", "--tls-dir", memberTls, "--access-file", policy);
                MemberInProcess guarded = MemberInProcess.run(
                        "join",
                        dir.resolve("g"),
                        "--witness",
                        "--via",
                        a.address(),
                        "--tls-dir",
                        memberTls,
                        "--access-file",
                        policy);
                MemberInProcess open = MemberInProcess.run(
                        "join",
                        dir.resolve("o"),
                        "--witness",
                        "--allow-no-policy",
                        "--via",
                        a.address(),
                        "--tls-dir",
                        memberTls)) {
            // The client may only read, whether or not the witness that it contacts has the access file.
            for (String via : List.of(guarded.address(), open.address())) {
                assertThat(cli.run("status", "--via", via, "--tls-dir", readerTls))
                        .isZero();
                assertThat(cli.run("put", "k", "v", "--via", via, "--tls-dir", readerTls))
                        .isEqualTo(ACCESS_DENIED);
                assertThat(cli.run("remove", guarded.address(), "--via", via, "--tls-dir", readerTls))
                        .isEqualTo(ACCESS_DENIED);
            }
            assertThat(cli.run("compact", "--member", guarded.address(), "--via", a.address(), "--tls-dir", readerTls))
                    .isEqualTo(ACCESS_DENIED);
        }
    }

    @Test
    @Tag("slow")
    void aWitnessIsListedAndDoesNotLetTheOnlyFullVoterStop() throws Exception {
        String config =
                Files.writeString(dir.resolve("pando.conf"), "witness = true").toString();
        try (MemberInProcess a = MemberInProcess.run("start", dir.resolve("a"), "--map", "m");
                MemberInProcess witness =
                        MemberInProcess.run("join", dir.resolve("w"), "--via", a.address(), "--config", config)) {
            for (String command : new String[] {"status", "members"}) {
                assertThat(cli.run(command, "--via", witness.address())).isZero();
                assertThat(cli.out()).containsOnlyOnce("voter (witness)");
                assertThat(cli.run(command, "--via", a.address(), "--json")).isZero();
                assertThat(cli.out()).containsOnlyOnce("\"witness\":true");
            }
            assertThat(cli.run("put", "k", "v", "--via", witness.address())).isZero();

            // The command waits until a can stop safely, which it can once b has joined.
            try (CommandInBackground wait =
                    new CommandInBackground("status", "--via", a.address(), "--wait-to-stop", a.address())) {
                String reason = wait.nextErrorLine();
                while (!reason.contains("another full voter")) { // the witness may lag at first
                    reason = wait.nextErrorLine();
                }
                try (MemberInProcess b =
                        MemberInProcess.run("join", dir.resolve("b"), "--via", a.address(), "--map", "m")) {
                    assertThat(wait.exitCode()).as("with %s", b.address()).isZero();
                }
            }
        }
    }
}
