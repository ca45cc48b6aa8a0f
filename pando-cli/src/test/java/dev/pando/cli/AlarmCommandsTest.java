package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.Status;
import dev.pando.Status.MemberStatus;
import dev.pando.cli.output.Json;
import dev.pando.core.membership.MemberId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How the CLI shows an alarm, settles it and waits for it. The fake cluster's members are {@code h:1}, which leads,
 * {@code h:2} and so on. A test describes each by its role, or "witness", and its state.
 */
@Tag("slow")
@Tag("real-clock")
final class AlarmCommandsTest {
    private static final String HEALTHY = "leader ok; voter ok; voter ok";
    private static final MemberId SECOND = id(2);
    private static final Alarm OUTVOTED =
            new Alarm(Alarm.Kind.OUTVOTED, List.of(SECOND), "It is outvoted.", "pando replace-state " + SECOND.brief());
    private static final Alarm DISPUTED = new Alarm(
            Alarm.Kind.DISPUTED, List.of(id(1), SECOND), "'\u001b[2J' differs.", "pando replace-state MEMBER");

    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @Test
    void statusShowsEachAlarmWithItsCommand() {
        cluster.statusEditor = status -> with(status, HEALTHY, List.of(DISPUTED, OUTVOTED));

        assertThat(run("status")).isZero();
        assertThat(cli.out()).startsWith("""
                ALARM       '\\u001b[2J' differs.
                            To settle it: pando replace-state MEMBER --yes --via h:1
                ALARM       It is outvoted.
                            To settle it: pando replace-state %s --via h:1
                cluster""".formatted(SECOND.brief()));
        assertThat(run("status --json")).isZero();
        assertThat(Json.parse(cli.out()).at("/alarms/1")).isEqualTo(Json.parse("""
                {"kind": "outvoted", "members": ["%s"], "message": "It is outvoted.",
                 "command": "pando replace-state %s --via h:1"}""".formatted(SECOND, SECOND.brief())));
    }

    @Test
    void onlyAnOutvotedMemberIsReplacedWithoutConfirmation() {
        cluster.statusEditor = status -> with(status, HEALTHY, List.of(DISPUTED, OUTVOTED));

        assertThat(run("replace-state h:1")).isZero();
        assertThat(cli.out()).startsWith("nothing was changed").contains("add --yes");
        assertThat(cluster.replaced).isEmpty();

        assertThat(run("replace-state h:1 --yes")).isZero();
        assertThat(run("replace-state " + SECOND.brief() + " --json")).isZero();
        assertThat(cli.out()).isEqualTo("{\"member\":\"" + SECOND + "\",\"address\":\"h:2\",\"replaced\":true}\n");
        assertThat(cluster.replaced).containsExactly(id(1), SECOND);
    }

    @Test
    void replacingAStoppedMemberFailsAtOnce() {
        cluster.statusEditor = status -> with(status, "leader ok; voter unreachable; voter ok", List.of(OUTVOTED));

        assertThat(run("replace-state h:2")).isNotZero();

        assertThat(cli.err()).contains("Start it first");
        assertThat(cluster.replaced).isEmpty();
    }

    /** @param states the member's state in each status, of which the first precedes the request */
    @ParameterizedTest
    @CsvSource({"halted repairing stuck ok, 0", "halted repairing unreachable, 3", "ok ok, 3"})
    void copyThatOutlastsTheTimeoutIsAwaitedAndNotRepeated(String states, int exitCode) {
        Iterator<String> state = List.of(states.split(" ", -1)).iterator();
        cluster.statusEditor = status -> with(status, "leader ok; voter " + state.next(), List.of());
        cluster.failure = new OutcomeUnknownException("The copy is not confirmed.");

        assertThat(run("replace-state h:2 --yes")).as(cli.err()).isEqualTo(exitCode);

        assertThat(cluster.replaced).containsExactly(SECOND);
        assertThat(state.hasNext()).isFalse();
    }

    @Test
    void dismissalWorksInTheShellAndReportsARejection() {
        assertThat(cli.in("dismiss-alarm --json".getBytes(UTF_8)).run("shell", "--via", "h:1"))
                .isZero();
        assertThat(cli.out()).isEqualTo("{\"dismissed\":true}\n");

        cluster.failure = new NotDoneException("A member is outvoted.");
        assertThat(run("dismiss-alarm")).isOne();
        assertThat(cluster.dismissals).isOne();
    }

    /** The cluster is healthy from the second status on, so the first decides whether the command waits. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        none     | 1 | leader ok; voter replaying; witness ok       | h:2 (voter, replaying)
        none     | 2 | leader ok; voter replaying; witness ok       | ''
        none     | 1 | leader stuck; voter replaying; witness ok    | ''
        disputed | 1 | leader ok; voter ok; witness ok              | an operator
        disputed | 2 | leader ok; voter unreachable; witness ok     | an operator
        disputed | 3 | leader ok; voter ok; replica ok              | an operator
        disputed | 3 | leader ok; voter ok; witness ok              | ''
        disputed | 3 | leader ok; voter replaying; voter halted     | ''
        outvoted | 1 | leader ok; voter halted; voter ok            | h:2 (voter, halted)
        outvoted | 1 | leader ok; voter catching-up; voter ok       | h:2 (voter, catching-up)
        outvoted | 2 | leader ok; voter halted; voter replaying     | ''
        outvoted | 1 | leader ok; replica halted                    | another full voter
        outvoted | 1 | leader ok; replica halted; voter ok          | ''
        """)
    void waitToStopKeepsAMemberThatMayHoldTheOnlyRightState(
            String alarm, int stopping, String members, String awaited) {
        List<Alarm> alarms = alarm.equals("none") ? List.of() : List.of(alarm.equals("disputed") ? DISPUTED : OUTVOTED);
        cluster.statusEditor = first -> {
            cluster.statusEditor = later -> with(later, HEALTHY, List.of());
            return with(first, members, alarms);
        };

        assertThat(run("status --wait-to-stop h:" + stopping)).isZero();

        if (awaited.isEmpty()) {
            assertThat(cli.err()).isEmpty();
        } else {
            assertThat(cli.err()).startsWith("waiting for " + awaited);
            assertThat(cli.err().contains("pando replace-state")).isEqualTo(!alarms.isEmpty());
        }
    }

    private int run(String command) {
        return cli.run((command + " --via h:1").split(" ", -1));
    }

    private static MemberId id(int number) {
        return number == 1 ? FakeCluster.MEMBER : new MemberId((long) number << 56, number);
    }

    private static Status with(Status status, String described, List<Alarm> alarms) {
        List<MemberStatus> members = new ArrayList<>();
        for (String member : described.split("; ", -1)) {
            String[] words = member.split(" ", -1);
            int number = members.size() + 1;
            boolean isWitness = words[0].equals("witness");
            String role = isWitness ? "voter" : words[0];
            members.add(new MemberStatus(
                    id(number), "h:" + number, role, words[1], status.commitIndex(), 0, 0, 0, 1, isWitness));
        }
        return new Status(
                status.cluster(),
                status.self(),
                status.term(),
                status.leader(),
                status.commitIndex(),
                status.appliedIndex(),
                status.lastIndex(),
                status.canCommit(),
                status.rosterIndex(),
                status.protocolLevel(),
                members,
                status.machines(),
                status.obstacle(),
                status.vitals(),
                status.events(),
                status.spareVoters(),
                status.access(),
                status.peerAccess(),
                alarms,
                List.of());
    }
}
