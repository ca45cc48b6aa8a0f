package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.PandoFacade;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

        assertThat(fake.run(arguments)).isEqualTo(2);
        assertThat(fake.err()).contains(message, "PANDO_WITNESS");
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
