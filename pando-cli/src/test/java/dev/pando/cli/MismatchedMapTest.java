package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wrong or missing {@code --map} fails one command with one line, and harms no real member. */
@Tag("real-clock")
@Tag("extended")
final class MismatchedMapTest {
    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    @Test
    void aJoinWithoutTheMapIsRejectedAndKeepsTheQuorum() throws Exception {
        try (MemberInProcess seed = MemberInProcess.run("start", folder.resolve("1"), "--map", "s")) {
            assertThat(runMember("join", "2", "--listen", "127.0.0.1:0", "--via", seed.address()))
                    .isEqualTo(1);
            assertThat(cli.err().lines().toList())
                    .noneMatch(line -> line.startsWith("\tat "))
                    .last()
                    .isEqualTo("pando join: The cluster refused the join request. " + seed.address()
                            + ": The cluster has state machine 's'"
                            + " (pando/map), which this member lacks. Register it with ReplicatedMap.register (in"
                            + " the CLI, --map s). If this member is meant to be a witness, start it with witness()"
                            + " (--witness) instead.");

            assertThat(cli.run("members", "--via", seed.address(), "--json")).isZero();
            assertThat(Json.parse(cli.out()).findValuesAsText("address")).containsExactly(seed.address());
            assertThat(input("put k v\n").run("shell", "--via", seed.address(), "--map", "s"))
                    .as(cli.err())
                    .isZero();
        }
    }

    @Test
    void aRawLogRejectsTheMapFlagAndStillWorksWithoutIt() throws Exception {
        String address;
        try (MemberInProcess seed = MemberInProcess.run("start", folder.resolve("1"))) {
            address = seed.address();
            assertThat(input("hello\n").run("append", "--via", address)).isZero();
        }

        assertThat(runMember("start", "1", "--listen", address, "--map", "settings"))
                .isEqualTo(1);
        assertThat(cli.err()).hasLineCount(1).contains("The cluster's log is raw", "(in the CLI, without --map)");

        try (MemberInProcess resumed = MemberInProcess.run("start", folder.resolve("1"), "--listen", address)) {
            assertThat(input("again\n").run("append", "--via", resumed.address()))
                    .isZero();
            assertThat(cli.run("tail", "--via", resumed.address())).isZero();
            assertThat(cli.out()).isEqualTo("hello\nagain\n");
        }
    }

    @Test
    void anAppendToAMapClusterIsADefiniteFailure() throws Exception {
        try (MemberInProcess seed = MemberInProcess.run("start", folder.resolve("1"), "--map", "s")) {
            assertThat(input("x\n").run("append", "--via", seed.address()))
                    .as(cli.err())
                    .isEqualTo(1);
            assertThat(cli.err())
                    .hasLineCount(1)
                    .startsWith("pando append: line 1 was not appended, no earlier line was appended: ")
                    .contains("This cluster's log belongs to its state machines.");
        }
    }

    private Cli input(String text) {
        return cli.in(text.getBytes(UTF_8));
    }

    private int runMember(String command, String data, String... more) {
        List<String> arguments =
                new ArrayList<>(List.of(command, "--data", folder.resolve(data).toString()));
        arguments.addAll(List.of("--election-timeout", MemberInProcess.ELECTION_TIMEOUT, "--exit-with-stdin"));
        arguments.addAll(List.of(more));
        return input("").run(arguments.toArray(String[]::new));
    }
}
