package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
import dev.pando.NotDoneException;
import dev.pando.Readiness;
import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Of two full members and a witness, the second gets a faulty {@link Build}. No majority can decide who is right. */
@Tag("slow")
final class DisputedAlarmTest {
    private final WitnessedPair pair = new WitnessedPair(/* seed= */ 1, Build.USUAL);
    private final SimulatedCluster cluster = pair.cluster;
    private final SimulatedMachine first = pair.first;
    private final SimulatedMachine second = pair.second;
    private final List<SimulatedMachine> all = List.of(first, second, pair.witness);

    DisputedAlarmTest() {
        cluster.await(submit(first, A, "1"));
        cluster.restartWithoutResults(second, Build.DIVERGES);
        cluster.runFor(10_000);
    }

    private static MemberId id(SimulatedMachine machine) {
        return BuildsScenario.id(machine);
    }

    private void assertDisputed() {
        for (SimulatedMachine machine : all) {
            assertThat(member(machine).status().alarms()).singleElement().satisfies(alarm -> {
                assertThat(alarm.kind()).isEqualTo(Alarm.Kind.DISPUTED);
                assertThat(alarm.members()).containsExactlyInAnyOrder(id(first), id(second));
            });
        }
    }

    private void assertSettled() {
        cluster.runFor(3_000);
        for (SimulatedMachine machine : all) {
            assertThat(member(machine).status().alarms()).isEmpty();
            assertThat(member(machine).readiness()).isEqualTo(Readiness.READY);
        }
    }

    private int activeVersion() {
        return JournalMachine.status(first).details().get(0).versions().active();
    }

    @Test
    void noMemberHaltsButTheRestartedMemberStaysUnready() {
        assertDisputed();
        assertThat(states(first)).isEqualTo(states(second)).containsExactly("a running", "b running");
        assertThat(member(first).readiness()).isEqualTo(Readiness.READY);
        assertThat(member(second).readiness().state()).isEqualTo(Readiness.State.CATCHING_UP);
        assertThat(member(second).readiness().reason()).contains("alarm");
        assertThat(member(first).status().members())
                .filteredOn(listed -> listed.id().equals(id(second)))
                .map(Status.MemberStatus::state)
                .containsExactly("replaying");
        assertThat(member(first).status().spareVoters()).isOne();
    }

    @Test
    void alarmOutlastsSnapshotsAndARestartOfAll() {
        pair.writeTwoSnapshotsWorth();
        all.forEach(SimulatedMachine::kill);
        all.forEach(machine -> cluster.up(machine, MemberBootstrap.Intent.RESUME));
        cluster.runFor(10_000);

        assertDisputed();
    }

    @Test
    void noVersionActivatesUntilTheAlarmIsDismissed() {
        cluster.restartWithoutResults(second, Build.USUAL::atVersionOne);
        cluster.runFor(3_000);
        cluster.restartWithoutResults(first, Build.USUAL::atVersionOne);
        cluster.runFor(10_000);
        assertThat(activeVersion()).isZero();

        cluster.await(member(first).dismissAlarmAsync());
        cluster.runFor(3_000);

        assertThat(activeVersion()).isOne();
    }

    @Test
    void noVersionActivatesIfTheRolloutDoesNotWaitForTheComparison() {
        cluster.restartWithoutResults(second, Build.USUAL);
        cluster.await(member(first).replaceStateAsync(id(second)));
        cluster.restartWithoutResults(first, Build.USUAL::atVersionOne);
        cluster.runFor(5_000);
        cluster.await(member(first).transferLeadershipAsync(id(first)));
        cluster.runFor(30_000); // the witness asks for a snapshot, which must not cover the next command
        cluster.await(submit(first, A, "1"));
        cluster.runFor(3_000);

        first.spendInStateMachine(1_500_000_000L); // delays the comparison
        cluster.restartWithoutResults(second, Build.DIVERGES::atVersionOne);
        cluster.runFor(10_000);

        assertDisputed();
        assertThat(activeVersion()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacementKeepsTheOtherMembersState(boolean wrongMemberLeads) {
        pair.writeTwoSnapshotsWorth();
        cluster.restartWithoutResults(second, Build.USUAL);
        cluster.runFor(3_000);
        cluster.await(member(first).transferLeadershipAsync(id(wrongMemberLeads ? second : first)));
        assertThat(cluster.await(read(second, A))).isEqualTo("2");

        cluster.await(member(pair.witness).replaceStateAsync(id(second)));

        assertSettled();
        assertThat(cluster.await(read(second, A))).isEqualTo("1");
    }

    @Test
    void memberThatWasDownKeepsItsStateAlthoughTheOtherHasTakenSnapshots() {
        first.kill();
        for (int i = 0; i < 12; i++) {
            cluster.await(submit(second, B, WitnessedPair.LARGE));
            cluster.runFor(250);
        }
        cluster.runFor(8_000);
        assertThat(WitnessedPair.snapshotIndex(second)).isPositive();
        cluster.up(first, MemberBootstrap.Intent.RESUME);
        cluster.runFor(6_000);
        cluster.restartWithoutResults(second, Build.USUAL);

        cluster.await(member(first).replaceStateAsync(id(second)));

        assertSettled();
        assertThat(cluster.await(read(first, A))).isEqualTo("1");
        assertThat(cluster.await(read(second, A))).isEqualTo("1");
        pair.writeTwoSnapshotsWorth();
        assertThat(WitnessedPair.logBytes(second)).isLessThan(3L * Build.SNAPSHOT_AFTER_BYTES);
    }

    @Test
    void logIsCompactedInADisputeIfTheDiskIsNearlyFull() {
        all.forEach(machine -> machine.disk().setCapacity(machine.disk().used() + (4 << 20)));

        for (int i = 0; i < 100; i++) {
            cluster.await(submit(first, B, WitnessedPair.LARGE));
            cluster.runFor(250);
        }

        assertDisputed();
    }

    @Test
    void operatorMayChooseTheRestartedMembersState() {
        cluster.await(member(first).replaceStateAsync(id(first)));

        assertSettled();
        assertThat(cluster.await(read(first, A))).isEqualTo("2");
    }

    @Test
    void twoOperatorsWhoDisagreeLeaveOneStateOnBoth() {
        CompletableFuture<Void> one = member(first).replaceStateAsync(id(first));
        CompletableFuture<Void> other = member(second).replaceStateAsync(id(second));

        cluster.await(one);
        cluster.await(other);

        assertSettled();
        assertThat(cluster.await(read(first, A))).isEqualTo(cluster.await(read(second, A)));
    }

    @Test
    void restartGivesUpAReplacementWhoseSourceIsLost() {
        CompletableFuture<Void> unused = member(second).replaceStateAsync(id(second));
        cluster.runUntil(() -> states(second).contains("a halted"), 1_000, "the replacement's halt");
        first.kill();

        cluster.restartWithoutResults(second, Build.DIVERGES);

        assertThat(cluster.await(read(second, A))).isEqualTo("2");
    }

    @Test
    void dismissalThroughAFollowerEndsTheAlarmUntilTheNextDifference() {
        cluster.await(member(second).dismissAlarmAsync());
        assertThat(member(first).status().alarms()).isEmpty();
        assertSettled();

        cluster.await(submit(first, A, "1"));
        cluster.runFor(3_000);

        assertDisputed();
    }

    @Test
    void witnessHasNoStateToReplace() {
        assertThat(cluster.failureOf(member(first).replaceStateAsync(id(pair.witness))))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("witness");
    }
}
