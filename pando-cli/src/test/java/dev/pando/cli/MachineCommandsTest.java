package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.Host;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.StateMachine;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.PandoFacade;
import dev.pando.recipes.ReplicatedMap;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code skip}, {@code retire} and the commands that show state machines against a real member. */
@SuppressWarnings("NullAway.Init")
@Tag("real-clock")
@Tag("extended")
final class MachineCommandsTest {
    private static final MachineType<String, String> LEDGER =
            new MachineType<>("ledger", Codec.strings(), Codec.strings(), "echo");

    /** Its name would clear the screen if it were printed unchanged. */
    private static final MachineType<String, String> ODD =
            new MachineType<>("ö \u001b[2J", Codec.strings(), Codec.strings());

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    private Path folder;

    private Member member;
    private String via;

    @BeforeEach
    void start() {
        member = Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(folder)
                .machine(LEDGER, Echo::new)
                .machine(ODD, Echo::new)
                .start("127.0.0.1:0");
        via = member.self().address();
        member.machine(ODD).submit("first");
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void statusShowsAHaltAndTheCommandThatSkipsIt() {
        MachineHaltedException halt = halt();
        String skip = "pando skip " + halt.index() + " --via " + via;

        assertThat(cli.run("status", "--via", via)).isZero();
        assertThat(cli.out()).contains(String.format(Locale.ROOT, """

                state machine  kind  state
                ledger         echo  halted at %d
                ö \\u001b[2J    -     running

                ledger: %s
                If a command causes this on every member, skip it with `%s`.

                """, halt.index(), halt.getMessage(), skip));
        assertThat(cli.run("status", "--via", via, "--json")).isZero();
        assertThat(Json.parse(cli.out()).at("/machines/details"))
                .isEqualTo(Json.parse(String.format(Locale.ROOT, """
                [{"name": "ledger", "kind": "echo", "state": "halted", "haltedIndex": %d, "trouble": "%s",
                  "remedy": "skip", "skipCommand": "%s"},
                 {"name": "ö \\u001b[2J", "kind": "", "state": "running", "haltedIndex": 0, "trouble": "",
                  "remedy": "", "skipCommand": null}]
                """, halt.index(), halt.getMessage(), skip)));
    }

    @Test
    void skipCommandThatStatusSuggestsForAGroupWorks(@TempDir Path data) {
        try (Host host = Raft.options()
                .dataDir(data)
                .host("127.0.0.1:0", group -> Raft.options().machine(LEDGER, Echo::new))) {
            member.close();
            member = host.start("a");
            long index = halt().index();

            assertThat(cli.run("status", "--via", host.address(), "--group", "a", "--json"))
                    .isZero();

            String skip = "skip " + index + " --group a --via " + host.address();
            assertThat(Json.parse(cli.out())
                            .at("/machines/details/0/skipCommand")
                            .asText())
                    .isEqualTo("pando " + skip);
            assertThat(cli.run(skip.split(" "))).isZero();
        }
    }

    @Test
    void statusShowsTheSupportedAndActiveVersions(@TempDir Path data) {
        member.close();
        member = Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(data)
                .machine(LEDGER.withVersion(2), Echo::new)
                .start("127.0.0.1:0");
        via = member.self().address();

        assertThat(cli.run("status", "--via", via)).isZero();
        assertThat(cli.out())
                .contains(
                        "ledger: version 2 is active, and " + member.self().id().brief() + " supports 2.");
        assertThat(cli.run("status", "--via", via, "--json")).isZero();
        assertThat(Json.parse(cli.out()).at("/machines/details/0/versions"))
                .isEqualTo(Json.parse("{\"supported\": 2, \"active\": 2, \"awaited\": []}"));
    }

    @Test
    void aCommandForAHaltedStateMachineHasAnUnknownOutcome() {
        assertThat(ErrorReport.of(halt()).exitCode()).isEqualTo(ExitCode.UNKNOWN);
    }

    @Test
    void skipResumesTheStateMachineAndCanBeRepeated() {
        long index = halt().index();

        assertThat(cli.run("skip", "" + index, "--via", via)).as(cli.err()).isZero();
        assertThat(cli.out()).isEqualTo("entry " + index + " is skipped\n");
        assertThat(member.machine(LEDGER).submit("after")).isEqualTo("after");
        assertThat(cli.in(("skip --force --json " + index).getBytes(UTF_8)).run("shell", "--via", via))
                .as(cli.err())
                .isZero();
        assertThat(cli.out()).isEqualTo("{\"skipped\":" + index + "}\n");
    }

    @Test
    void failingDeadlineIsPostponedAndNotSkipped() {
        member.close();
        member = Raft.options().ephemeral().machine(LEDGER, BrokenAlarm::new).start("127.0.0.1:0");
        member.machine(LEDGER).submit("set");
        String target = halt().index() + " --via " + member.self().address();
        String postpone = "postpone-deadline " + target + " --for 1h";

        assertThat(cli.run("status", "--via", member.self().address())).isZero();
        assertThat(cli.out()).contains(postpone).doesNotContain("skip");
        assertThat(cli.run(("skip " + target).split(" "))).isOne();
        assertThat(cli.run(postpone.split(" "))).as(cli.err()).isZero();
        assertThat(member.machine(LEDGER).submit("after")).isEqualTo("after");

        assertThat(cli.run(postpone.replace("1h", "1s").split(" "))).isOne();
        assertThat(cli.err()).contains("already postponed until");
        assertThat(cli.run("status", "--via", member.self().address())).isZero();
        assertThat(cli.out()).contains("is postponed until", "halts again");
    }

    @Test
    void skipWithoutAHaltIsADefiniteFailure() {
        assertThat(cli.run("skip", "1", "--via", via)).isEqualTo(1);
        assertThat(cli.err())
                .hasLineCount(1)
                .startsWith("pando skip: Entry 1 was not skipped")
                .endsWith("The operation did not take effect: `pando status --via " + via
                        + "` shows the state machines and their states.\n");
        assertThat(cli.run("skip", "0", "--via", via)).isEqualTo(2);
    }

    @Test
    void retireChangesNothingWithoutConfirmation() {
        assertThat(cli.run("retire", ODD.name(), "--via", via)).isZero();
        assertThat(cli.out())
                .isEqualTo("nothing was changed; add --yes to retire state machine 'ö \\u001b[2J' and discard its"
                        + " state permanently\n");
        assertThat(member.machine(ODD).submit("still")).isEqualTo("still");

        assertThat(cli.run("retire", ODD.name(), "--via", via, "--yes", "--json"))
                .as(cli.err())
                .isZero();
        assertThat(Json.parse(cli.out()))
                .isEqualTo(Json.object().put("machine", ODD.name()).put("retired", true));
        member.machine(LEDGER).submit("applied after the retirement");
        assertThat(cli.run("retire", ODD.name(), "--via", via)).isZero();
        assertThat(cli.out()).isEqualTo("state machine 'ö \\u001b[2J' is retired\n");
    }

    @Test
    void retiringAnUnknownStateMachineFails() {
        assertThat(cli.run("retire", "other", "--via", via)).isEqualTo(1);
        assertThat(cli.run("retire", "other", "--via", via, "--yes")).isEqualTo(1);
        assertThat(cli.err()).hasLineCount(1).contains("Its state machines: 'ledger' (echo), 'ö \\u001b[2J'.");
        assertThat(cli.run("retire", "x".repeat(101), "--via", via, "--yes")).isEqualTo(2);
    }

    @Test
    void tailAndDumpDoNotShowPandosEntriesAsCommands() {
        long index = halt().index();
        member.skip(index);
        try (PandoClient client = PandoClient.connect(via)) {
            assertThatThrownBy(() -> ReplicatedMap.of(client, "map").put("k", new byte[0]))
                    .isInstanceOf(NotDoneException.class);
        }

        assertThat(cli.run("tail", "--via", via)).isZero();
        assertThat(cli.out()).isEqualTo("first\npoison\n");
        assertThat(cli.run("tail", "--via", via, "--json")).isZero();
        assertThat(cli.out().lines().flatMap(line -> Json.parse(line).findValuesAsText("note").stream()))
                .satisfiesExactly(
                        note -> assertThat(note).isEqualTo("request to skip entry " + index),
                        note -> assertThat(note).startsWith("rejected command: The cluster has no state machine "));
        member.close();
        assertThat(cli.run("dump", folder.toString())).isZero();
        assertThat(cli.out())
                .contains(" data (request to skip entry " + index + ")\n", " data (rejected command: The cluster")
                .doesNotContain("\u001b");
    }

    private MachineHaltedException halt() {
        return catchThrowableOfType(
                MachineHaltedException.class, () -> member.machine(LEDGER).submit("poison"));
    }

    /** Returns each command as its result, and fails on the command {@code poison}. */
    private static final class Echo implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            if (command.equals("poison")) {
                throw new IllegalStateException("poisoned");
            }
            return command;
        }

        @Override
        public String query(String query) {
            return query;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }

    /** Has a deadline from its first command on, and cannot handle it. */
    private static final class BrokenAlarm implements StateMachine<String, String> {
        private boolean isSet;

        @Override
        public String apply(CommandContext context, String command) {
            isSet = true;
            return command;
        }

        @Override
        public long nextDeadlineMs() {
            return isSet ? 0 : NO_DEADLINE;
        }

        @Override
        public void onDeadline(CommandContext context) {
            throw new IllegalStateException("a bug");
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {
            isSet = true;
        }
    }
}
