package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.FAILED;
import static dev.pando.cli.ExpectedExitCodes.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.PandoFacade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mistakes on the command lines of locks, elections, queues and counters. */
@Tag("slow")
@Tag("real-clock")
final class RecipeUsageTest {
    private static MemberInProcess member;

    private final Cli cli = new Cli(PandoFacade.PANDO).variable("PANDO_VIA", member.address());

    @TempDir
    Path dir;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        member = MemberInProcess.run("start", data, "--locks=l", "--queue=jobs", "--counter=ids");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lock n true hello --verbose --json | write -- before the command
            lock n true -h                     | write -- before the command
            lock n true -l                     | write -- before the command
            lock n true --help -- x            | write -- before the command
            elect n me true -h                 | write -- before the command
            lock -- true                       | missing NAME before --
            elect n -- true x                  | missing CANDIDATE before --
            elect -- true x                    | missing NAME and CANDIDATE before --
            lock n --                          | missing COMMAND after --
            queue offer jobs x                 | --queue NAME
            queue done jobs 42                 | --queue NAME
            lock n --tll 5s -- true            | Did you mean `--ttl`?
            lock n --wiat=5s -- true           | Did you mean `--wait`?
            lock release n                     | `pando unlock NAME TOKEN`
            queue take --lease 5s              | Did you mean `--ttl`?
            queue take --ttl 0                 | --ttl must be at least 1ms
            queue renew 1 --ttl 0              | --ttl must be at least 1ms
            queue pop                          | Did you mean `take`?
            counter incr                       | Did you mean `add`?
            counter get ids                    | --counter NAME
            counter add ids 5                  | --counter NAME
            """)
    void usageErrorNamesTheRemedy(String line, String remedy) {
        assertThat(cli.run(line.split(" "))).isEqualTo(USAGE);
        assertThat(cli.err()).hasLineCount(1).contains(remedy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock n --wait 1m --", "elect n me --", "lock -- -n --"})
    void commandKeepsItsOptions(String start) {
        // The program `test` succeeds only if it receives both words. If pando took --json, it would print a line.
        assertThat(cli.run((start + " test --json = --json").split(" ")))
                .as(cli.err())
                .isZero();
        assertThat(cli.out()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock --help", "lock n --help", "elect n me -h"})
    void helpListsTheExitCodesOfACommandThatCannotStart(String line) {
        assertThat(cli.run(line.split(" "))).isZero();
        assertThat(cli.out()).contains("Usage:", " 126 ", " 127 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks ls", "elect ls"})
    void emptyResultForANameLikeASubcommandGetsAHint(String line) {
        cli.run(line.split(" "));
        assertThat(cli.err()).contains("'ls' is read as a name", "`pando locks` lists");
    }

    @ParameterizedTest
    @CsvSource({"start,--retain-age", "host,--replace-after"})
    void rejectedDurationIsNamedByItsFlag(String command, String flag) {
        assertThat(cli.run(command, flag, "0", "--listen=127.0.0.1:0", "--data=" + dir))
                .isEqualTo(USAGE);
        assertThat(cli.err()).contains(flag + " must be");
    }

    @Test
    void offeringAnArgumentFileSuggestsStandardInput() throws IOException {
        Path file = Files.writeString(dir.resolve("item"), "two words");
        assertThat(cli.run("queue", "offer", "@" + file)).isEqualTo(USAGE);
        assertThat(cli.err()).contains("`pando queue offer < " + file + "`").doesNotContain("pando put");
    }

    @Test
    void joinWithoutTheRecipesNamesTheirFlags() {
        assertThat(cli.run(
                        "join",
                        "--election-timeout=" + MemberInProcess.ELECTION_TIMEOUT,
                        "--listen=127.0.0.1:0",
                        "--data=" + dir))
                .isEqualTo(FAILED);
        assertThat(cli.err()).contains("--locks l)", "--queue jobs)", "--counter ids)");
    }

    @Test
    void joiningARawLogNamesTheFlagsToRemove(@TempDir Path data) throws Exception {
        try (MemberInProcess raw = MemberInProcess.run("start", data)) {
            cli.variable("PANDO_VIA", raw.address());
            assertThat(cli.run(
                            "join",
                            "--election-timeout=" + MemberInProcess.ELECTION_TIMEOUT,
                            "--listen=127.0.0.1:0",
                            "--data=" + dir,
                            "--locks=l",
                            "--queue=a,b"))
                    .isEqualTo(FAILED);
            assertThat(cli.err()).contains("(in the CLI, without --locks and --queue)");
        }
    }
}
