package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
import dev.pando.MachineHaltedException;
import dev.pando.NotDoneException;
import dev.pando.Readiness;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Among three voters, one gets a faulty {@link Build}. It stays halted until an operator replaces its state. */
@Tag("slow")
final class OutvotedAlarmTest extends BuildsScenario {
    OutvotedAlarmTest() {
        cluster.await(submit(first, A, "1"));
    }

    private void outvoteThird() {
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
    }

    private static List<Alarm> alarms(SimulatedMachine machine) {
        return member(machine).status().alarms();
    }

    private void assertThirdIsOutvotedOn(List<SimulatedMachine> members, MemberId outvoted) {
        for (SimulatedMachine machine : members) {
            assertThat(alarms(machine)).singleElement().satisfies(alarm -> {
                assertThat(alarm.kind()).isEqualTo(Alarm.Kind.OUTVOTED);
                assertThat(alarm.members()).containsExactly(outvoted);
                assertThat(alarm.message()).contains("state machine a ");
                assertThat(alarm.command()).isEqualTo("pando replace-state " + outvoted.brief());
            });
            assertThat(member(machine).status().vitals().divergedMachines()).isOne();
        }
    }

    @Test
    void memberWithAFaultyReleaseIsNeverReady() {
        cluster.restartWithoutResults(third, Build.DIVERGES);

        for (int i = 0; i < 1_000; i++) {
            assertThat(member(third).readiness().isReady()).isFalse();
            cluster.runFor(10);
        }
        assertThat(member(third).readiness().state()).isEqualTo(Readiness.State.HALTED);
    }

    @Test
    void memberWithACorrectReleaseIsReadyWithoutWaitingForAPeriodicComparison() {
        cluster.restartWithoutResults(third, Build.CORRECTED);

        cluster.runUntil(() -> member(third).readiness().isReady(), 700, "readiness");
    }

    @Test
    void outvotedMemberKeepsItsOwnStateWhileItsLogGrows() {
        outvoteThird();
        long snapshotIndex = WitnessedPair.snapshotIndex(third);

        writeUntilSnapshotsAreDue(5);

        assertThat(WitnessedPair.snapshotIndex(first)).isGreaterThan(snapshotIndex);
        assertThat(WitnessedPair.snapshotIndex(third)).isEqualTo(snapshotIndex);
    }

    @Test
    void haltAndAlarmOutlastARollbackSnapshotsThatAFullDiskForcesAndARestartOfAll() {
        outvoteThird();
        third.disk().setCapacity(third.disk().used() + (8 << 20));
        writeUntilSnapshotsAreDue(3);
        assertThat(WitnessedPair.snapshotIndex(third)).isPositive();

        all.forEach(SimulatedMachine::kill);
        all.forEach(machine -> cluster.restartWithoutResults(machine, Build.USUAL));
        cluster.runFor(60_000);

        assertThat(states(third)).containsExactly("a halted", "b running");
        assertThirdIsOutvotedOn(all, id(third));
    }

    @Test
    void alarmNamesTheOutvotedMemberWhileItIsDown() {
        outvoteThird();
        MemberId outvoted = id(third);
        third.kill();
        cluster.restartWithoutResults(first, Build.USUAL);
        cluster.restartWithoutResults(second, Build.USUAL);
        cluster.runFor(10_000);

        assertThirdIsOutvotedOn(List.of(first, second), outvoted);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void replacementThroughAnyMemberEndsTheHaltAndTheAlarmPermanently(int caller) {
        outvoteThird();
        cluster.restartWithoutResults(third, Build.USUAL);

        cluster.await(member(all.get(caller)).replaceStateAsync(id(third)));

        assertThat(alarms(all.get(caller))).isEmpty();
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
        cluster.runFor(1_000);
        all.forEach(SimulatedMachine::kill);
        all.forEach(machine -> cluster.restartWithoutResults(machine, Build.USUAL));
        cluster.runFor(5_000);
        assertThat(all).allSatisfy(machine -> {
            assertThat(alarms(machine)).isEmpty();
            assertThat(member(machine).readiness()).isEqualTo(Readiness.READY);
        });
    }

    @Test
    void memberThatMissedTheReplacementEndsItsAlarmWhenItReturns() {
        outvoteThird();
        cluster.restartWithoutResults(third, Build.USUAL);
        second.kill();
        cluster.await(member(first).replaceStateAsync(id(third)));
        cluster.restartWithoutResults(third, Build.USUAL);

        cluster.up(second, MemberBootstrap.Intent.RESUME);
        cluster.runFor(3_000);

        assertThat(all).allSatisfy(machine -> assertThat(alarms(machine)).isEmpty());
    }

    @Test
    void memberListsItselfAsRepairingWhileItsStateIsReplaced() {
        outvoteThird();
        CompletableFuture<Void> replaced = member(first).replaceStateAsync(id(third));
        Set<String> listed = new HashSet<>();

        while (!replaced.isDone()) {
            cluster.runFor(1);
            member(third).status().members().forEach(member -> listed.add(member.state()));
        }

        assertThat(listed).contains("repairing");
    }

    @Test
    void replacementWithoutAFixEndsInANewAlarm() {
        outvoteThird();
        cluster.await(member(first).replaceStateAsync(id(third)));

        cluster.await(submit(first, A, "2"));
        cluster.runFor(30_000);

        assertThirdIsOutvotedOn(all, id(third));
        assertThat(states(third)).contains("a halted");
    }

    @Test
    void dismissalIsRejectedAndNamesTheRemedy() {
        outvoteThird();

        assertThat(cluster.failureOf(member(second).dismissAlarmAsync()))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("pando replace-state " + id(third).brief());
        assertThirdIsOutvotedOn(all, id(third));
    }

    @Test
    void disputeAmongTheOthersIsNamedAtOnceAndCanBeDismissed() {
        outvoteThird();
        cluster.restartWithoutResults(second, Build.DIVERGES);
        cluster.runFor(5_000);
        cluster.restartWithoutResults(second, Build.USUAL);
        cluster.restartWithoutResults(third, Build.USUAL);
        cluster.runFor(5_000);

        CompletableFuture<Void> tooEarly = member(first).replaceStateAsync(id(third));
        cluster.runFor(1_000);
        assertThat(tooEarly).isDone();
        assertThat(cluster.failureOf(tooEarly)).hasMessageContaining("Settle that dispute first");

        cluster.await(member(second).dismissAlarmAsync());
        cluster.runFor(2_000);
        assertThirdIsOutvotedOn(all, id(third));
        cluster.await(member(first).replaceStateAsync(id(third)));
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }

    @Test
    void lastVoterThatIsNotOutvotedCannotLeaveEvenIfItIsHalted() {
        outvoteThird();
        cluster.await(member(second).leaveAsync());
        haltWithPoison();

        assertThat(cluster.failureOf(member(first).leaveAsync())).hasMessageContaining("others have diverged");
    }

    @Test
    void replacementDoesNotPreventTheSkipThatItsLeaderNeeds() {
        cluster.runFor(1_000);
        CompletableFuture<String> poison = submit(first, A, Build.POISON);
        cluster.runUntil(() -> states(third).contains("a halted"), 1_000, "the halt");
        CompletableFuture<Void> replacement = member(third).replaceStateAsync(id(third));
        cluster.runFor(2_000);
        assertThat(states(third)).as("the replacement has begun").contains("b halted");

        cluster.await(member(first).skipAsync(((MachineHaltedException) cluster.failureOf(poison)).index()));

        cluster.await(replacement);
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }

    @Test
    void healthyLeaderIsReplacedAfterATransfer() {
        cluster.await(submit(first, B, "22"));

        cluster.await(member(second).replaceStateAsync(id(first)));

        assertThat(cluster.leader()).isNotSameAs(first);
        assertThat(cluster.await(submit(first, B, "1"))).isEqualTo("3");
    }

    @Test
    void replacingAllMembersAtOnceKeepsTheState() {
        List<CompletableFuture<Void>> calls = all.stream()
                .map(machine -> member(machine).replaceStateAsync(id(machine)))
                .toList();

        calls.forEach(cluster::await);

        assertThat(all)
                .allSatisfy(
                        machine -> assertThat(cluster.await(read(machine, A))).isEqualTo("1"));
    }

    @Test
    void replacingAStoppedOrUnknownMemberChangesNothing() {
        MemberId stopped = id(third);
        third.kill();
        cluster.runFor(5_000);

        assertThat(cluster.failureOf(member(second).replaceStateAsync(stopped)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("does not respond");
        cluster.await(member(first).removeAsync(stopped));
        assertThat(cluster.failureOf(member(first).replaceStateAsync(stopped)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("not in the cluster");
    }
}
