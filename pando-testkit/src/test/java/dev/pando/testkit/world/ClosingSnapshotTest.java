package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.Readiness;
import dev.pando.client.ThreadlessClient;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.local.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that stops gracefully leaves no command for the next release to replay. */
final class ClosingSnapshotTest extends ReleasesScenario {

    private void payInBulk(SimulatedMachine via, int payments) {
        Stream<CompletableFuture<Long>> results =
                Stream.generate(() -> SumMachine.on(via).submitAsync(100L)).limit(payments);
        cluster.await(CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nextReleaseKeepsTheResultsAndAppliesOnlyNewCommands(int members) {
        List<SimulatedMachine> all = start(members);
        pay(all.get(0));
        pay(all.get(0));

        all.forEach(this::close);
        resume(all, newRelease);

        assertServe(all, 220);
        assertThat(pay(all.get(0))).isEqualTo(345);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 2_000, 2_050, 4_000, 8_000})
    void membersThatStopTogetherJustAfterACrashAllTakeASnapshot(int delayMs) {
        List<SimulatedMachine> all = start(3);
        pay(all.get(0));
        all.forEach(SimulatedMachine::kill);
        all.subList(0, 2).forEach(machine -> machine.start(Intent.RESUME, List.of()));
        cluster.runFor(delayMs);
        all.get(2).start(Intent.RESUME, List.of());
        all.forEach(this::read);

        List<LocalMember> members = all.stream().map(SimulatedCluster::member).toList();
        members.forEach(member -> member.closeAsync(/* isEphemeral= */ false));
        members.forEach(member -> cluster.await(member.closed()));

        assertThat(all).allMatch(machine -> snapshotCount(machine) == 1);
    }

    @Test
    void followerCatchesUpBeforeItsSnapshot() {
        List<SimulatedMachine> all = start(3);
        SimulatedMachine follower = all.get(2);
        cluster.limitBandwidth(follower, 200_000);
        payInBulk(all.get(0), 2_000);
        assertThat(member(follower).status().appliedIndex())
                .isLessThan(member(all.get(0)).status().commitIndex());

        close(follower);
        resume(List.of(follower), newRelease);

        assertServe(all, 220_000);
    }

    @Test
    void commandsThatArriveDuringTheSnapshotAreLeftToTheNextRelease() {
        List<SimulatedMachine> all = start(1);
        SimulatedMachine only = all.get(0);
        ThreadlessClient client = cluster.clientOf(only);
        cluster.await(client.submit(SumMachine.TYPE, 100L));

        onSnapshot = () -> only.stallSnapshotsFor(Duration.ofSeconds(2).toNanos());
        member(only).closeAsync(/* isEphemeral= */ false);
        cluster.runFor(500);
        CompletableFuture<Long> late = client.submit(SumMachine.TYPE, 100L);
        cluster.await(member(only).closed());
        resume(all, newRelease);

        assertThat(cluster.await(late)).isEqualTo(235);
        assertServe(all, 235);
    }

    @Test
    void leaderTransfersLeadershipBeforeItsSnapshot() {
        List<SimulatedMachine> all = start(3);
        pay(all.get(0));

        onSnapshot = () -> all.get(0).stallSnapshotsFor(Duration.ofSeconds(3).toNanos());
        member(all.get(0)).closeAsync(/* isEphemeral= */ false);
        cluster.runFor(500);

        assertThat(member(all.get(0)).closed()).isNotDone();
        assertThat(cluster.leader()).isNotEqualTo(all.get(0));
    }

    @Test
    void listenersStillFindEveryEntry() {
        List<SimulatedMachine> all =
                cluster.grow(1, options -> oldRelease.apply(options).compaction(CompactionPolicy.bySize(1 << 20)));
        payInBulk(all.get(0), 5_000);
        long segments = all.get(0).disk().files().keySet().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .count();
        assertThat(segments).isGreaterThan(1);
        assertThat(snapshotCount(all.get(0))).isZero();

        close(all.get(0));
        resume(all, newRelease);

        assertServe(all, 550_000);
        assertThat(cluster.readAll(all.get(0)).get(0).index()).isEqualTo(1);
    }

    @Test
    void logOfAMemberThatRestartsOftenStaysBounded() {
        List<SimulatedMachine> all = start(1);

        for (int restarts = 0; restarts < 20; restarts++) {
            payInBulk(all.get(0), 2_500);
            close(all.get(0));
            resume(all, oldRelease);
        }

        assertThat(member(all.get(0)).status().vitals().storage().logBytes()).isLessThan(2L * SNAPSHOT_AFTER_BYTES);
    }

    @Test
    void slowSnapshotIsGivenUpAndTheReplayIsChecked() {
        List<SimulatedMachine> all = start(1);
        SimulatedMachine only = all.get(0);
        pay(only);

        onSnapshot = () -> only.stallSnapshotsFor(Duration.ofMinutes(1).toNanos());
        member(only).closeAsync(/* isEphemeral= */ false);
        cluster.runFor(5_500);
        assertThat(member(only).readiness().reason()).isEqualTo("The member is closed.");
        resume(all, newRelease);

        assertThat(member(only).readiness().state()).isEqualTo(Readiness.State.HALTED);
    }

    @Test
    void policyNeverTakesNoSnapshot() {
        SimulatedMachine only = cluster.grow(
                        1, options -> oldRelease.apply(options).compaction(CompactionPolicy.never()))
                .get(0);
        pay(only);

        close(only);

        assertThat(snapshotCount(only)).isZero();
    }

    @Test
    void memberInADisputeTakesNoSnapshot() {
        List<SimulatedMachine> all = start(2);
        resume(List.of(all.get(1)), newRelease);
        pay(all.get(0));
        cluster.runFor(5_000);
        assertThat(member(all.get(1)).status().alarms()).hasSize(1);

        close(all.get(1));

        assertThat(snapshotCount(all.get(1))).isZero();
    }
}
