package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.registering;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.JournalMachine.type;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.StateMachine;
import dev.pando.Status;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state machine that fails halts alone, and resumes when its entry is skipped. */
@Tag("extended")
final class HaltTest {
    private final SimulatedCluster cluster = new SimulatedCluster(1);

    /** The calls to state machine B, the healthy one, on all members. */
    private final List<String> callsOfB = new ArrayList<>();

    private boolean isSnapshotDue;

    private final List<SimulatedMachine> all = cluster.grow(3, this::withBoth);
    private final SimulatedMachine first = all.get(0);
    private final SimulatedMachine second = all.get(1);
    private final SimulatedMachine third = all.get(2);

    private RaftOptions withBoth(RaftOptions options) {
        return registering(List.of(A))
                .apply(options)
                .machine(B, () -> new JournalMachine(callsOfB))
                .segmentBytes(8192)
                .compaction(situation -> isSnapshotDue);
    }

    private long poison() {
        long index = ((MachineHaltedException) cluster.failureOf(submit(second, A, "!"))).index();
        cluster.runFor(500);
        return index;
    }

    private void snapshotAll() {
        isSnapshotDue = true;
        cluster.runFor(3_000);
        isSnapshotDue = false;
    }

    private void assertEverywhere(MachineType<String, String> type, String text) {
        all.forEach(machine -> assertThat(cluster.await(read(machine, type))).isEqualTo(text));
    }

    @Test
    void haltedMemberIsNeitherReadyNorSpare() {
        long index = poison();
        cluster.runFor(1_000);

        for (SimulatedMachine machine : all) {
            Member member = SimulatedCluster.member(machine);
            String trouble = member.status().machines().orElseThrow().trouble();
            assertThat(member.readiness()).isEqualTo(new Readiness(Readiness.State.HALTED, trouble));
            assertThat(member.status().spareVoters()).isZero();
        }
        assertThat(cluster.await(SimulatedCluster.member(second).clusterStatus())
                        .members())
                .map(Status.MemberStatus::state)
                .containsExactly("halted", "halted", "halted");

        cluster.await(SimulatedCluster.member(first).skipAsync(index));
        cluster.runFor(500);

        assertThat(all)
                .map(machine -> SimulatedCluster.member(machine).readiness())
                .containsOnly(Readiness.READY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherStateMachinesKeepServingAndApplyNothingTwice(boolean hasSnapshot) {
        cluster.await(submit(second, A, "1"));
        cluster.await(submit(second, B, "x"));
        if (hasSnapshot) {
            snapshotAll();
        }
        cluster.await(submit(second, A, "2"));

        CompletableFuture<String> before = submit(second, B, "y");
        CompletableFuture<String> failing = submit(second, A, "!");
        CompletableFuture<String> behind = submit(second, A, "3");
        CompletableFuture<String> after = submit(second, B, "z");

        assertThat(cluster.await(before)).isEqualTo("xy");
        assertThat(cluster.await(after)).isEqualTo("xyz");
        MachineHaltedException halted = (MachineHaltedException) cluster.failureOf(failing);
        assertThat(halted).hasMessageEndingWith("java.lang.StackOverflowError");
        assertThat(cluster.failureOf(behind)).hasMessage(halted.getMessage());
        assertEverywhere(B, "xyz");
        assertThat(cluster.failureOf(read(third, A))).isInstanceOf(MachineHaltedException.class);
        assertThat(cluster.await(member(third).machine(A).readAsync("", Consistency.LOCAL)))
                .isEqualTo("12");
        assertThat(states(first)).containsExactly("a halted", "b running");

        cluster.await(member(third).skipAsync(halted.index()));

        assertThat(states(third)).containsExactly("a running", "b running");
        assertEverywhere(A, "123");
        assertThat(callsOfB).containsExactlyInAnyOrder("x", "x", "x", "y", "y", "y", "z", "z", "z");
    }

    @Test
    void aCommandThatWaitedBehindTheHaltMayHaltTheStateMachineAgain() {
        long firstIndex = poison();
        cluster.failureOf(submit(first, A, "1"));
        cluster.failureOf(submit(first, A, "!"));
        cluster.failureOf(submit(first, A, "2"));

        cluster.await(member(first).skipAsync(firstIndex));
        cluster.runFor(500);
        long secondIndex = status(first).haltedIndex();
        assertThat(secondIndex).isGreaterThan(firstIndex);
        assertThat(cluster.await(submit(first, B, "x"))).isEqualTo("x");
        cluster.await(member(first).skipAsync(secondIndex));

        assertEverywhere(A, "12");
    }

    @Test
    void eachOfTwoHaltedStateMachinesCanBeSkippedOnItsOwn() {
        poison();
        long ofB = ((MachineHaltedException) cluster.failureOf(submit(second, B, "!"))).index();
        cluster.runFor(500);

        cluster.await(member(second).skipAsync(ofB));

        assertThat(states(second)).containsExactly("a halted", "b running");
    }

    @Test
    void aMemberThatWasDownPassesTheHaltsAndTheirSkipsByItself() {
        third.kill();
        for (String text : List.of("1", "2")) {
            long index = poison();
            cluster.failureOf(submit(first, A, text));
            cluster.await(member(first).forceSkipAsync(index));
        }

        cluster.up(third, MemberBootstrap.Intent.RESUME);

        assertEverywhere(A, "12");
    }

    @Test
    void aSkippedCommandStaysSkippedWhenTheStateMachineIsCorrected() {
        cluster.await(member(second).skipAsync(poison()));
        cluster.runFor(2_000);

        cluster.restart(third, options -> registering(List.of(B)).apply(options).machine(A, HaltTest::tolerant));

        assertThat(cluster.await(submit(third, A, "1"))).isEqualTo("1");
    }

    private static StateMachine<String, String> tolerant() {
        JournalMachine journal = new JournalMachine(new ArrayList<>());
        return new StateMachine<>() {
            @Override
            public String apply(CommandContext context, String command) {
                return journal.apply(context, command.replace('!', '?'));
            }

            @Override
            public String query(String query) {
                return journal.query(query);
            }

            @Override
            public void snapshot(OutputStream out) throws IOException {
                journal.snapshot(out);
            }

            @Override
            public void restore(InputStream in) throws IOException {
                journal.restore(in);
            }
        };
    }

    /** A voter with the correction would take the leadership, and then reject the skip. */
    private void makeThirdACorrectedReadReplica() {
        cluster.await(member(first)
                .reconfigureAsync(Reconfiguration.of(
                        new Change.Demote(member(third).self().id()))));
        cluster.restart(third, options -> registering(List.of(B)).apply(options).machine(A, HaltTest::tolerant));
    }

    @Test
    void memberThatAppliedASkippedCommandUndoesItAlsoWhileHaltedLater() {
        makeThirdACorrectedReadReplica();
        long firstIndex = poison();
        cluster.failureOf(submit(first, A, "@")); // not a number, so it halts every version
        cluster.runFor(3_000);
        cluster.cutOff(third, List.of(first, second));
        cluster.runFor(3_000);
        cluster.await(member(first).forceSkipAsync(firstIndex));
        cluster.network().healAll();
        cluster.runFor(5_000);
        assertThat(status(third).haltedIndex()).isEqualTo(status(first).haltedIndex());

        cluster.await(member(first).skipAsync(status(first).haltedIndex()));

        assertEverywhere(A, "");
    }

    @Test
    void aFactoryThatFailsInARebuildLeavesOnlyItsStateMachineHalted() {
        List<String> created = new ArrayList<>();
        cluster.restart(
                third,
                options -> registering(List.of(B)).apply(options).machine(A, () -> {
                    if (!created.isEmpty()) {
                        throw new IllegalStateException("The file is locked.");
                    }
                    created.add("a");
                    return new JournalMachine(new ArrayList<>());
                }));
        cluster.await(submit(first, A, "1"));

        cluster.await(member(second).skipAsync(poison()));

        assertThat(cluster.await(submit(third, B, "x"))).isEqualTo("x");
        assertThat(states(third)).containsExactly("a halted", "b running");
        assertThat(status(third).trouble()).endsWith("The file is locked.");
    }

    @Test
    void aStateMachineThatCannotRestoreItsSnapshotHaltsAlone() {
        cluster.await(submit(first, A, "1"));
        cluster.await(submit(first, B, "x"));
        snapshotAll();
        List<String> failing = List.of(); // restore() cannot record its call

        cluster.restart(
                third, options -> registering(List.of(B)).apply(options).machine(A, () -> new JournalMachine(failing)));

        assertThat(cluster.await(submit(third, B, "y"))).isEqualTo("xy");
        assertThat(cluster.failureOf(member(third).machine(A).readAsync("", Consistency.LOCAL)))
                .isInstanceOf(MachineHaltedException.class)
                .hasMessageContaining("failed to restore the snapshot");
        assertThatThrownBy(() -> member(third).skipAsync(status(third).haltedIndex()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not caused by that entry");
    }

    @Test
    void retiringAHaltedStateMachineEndsItsHalt() {
        poison();

        cluster.await(member(third).retireAsync("a"));
        cluster.runFor(500);

        all.forEach(machine -> assertThat(states(machine)).containsExactly("a retired", "b running"));
        assertThat(status(first).haltedIndex()).isZero();
    }

    @Test
    void aClientSkipsThroughAnyMemberAndMayRetry() {
        long index = poison();
        Requester wrong = Requester.sendFrom(cluster.machine(), third, new Packet.Skip(1, index - 1));
        Requester right = Requester.sendFrom(cluster.machine(), third, new Packet.Skip(2, index));
        cluster.runFor(1_000);
        Requester retry = Requester.sendFrom(cluster.machine(), first, new Packet.Skip(3, index));
        cluster.runFor(1_000);

        assertThat(wrong.responses())
                .containsExactly(new Packet.Refused(
                        1,
                        new Packet.Refusal(
                                Packet.Refusal.Code.INVALID,
                                null,
                                "this member's state machines are halted at " + index + ".")));
        assertThat(right.responses()).containsExactly(new Packet.Done(2));
        assertThat(retry.responses()).containsExactly(new Packet.Done(3));
        assertEverywhere(A, "");
    }
}
