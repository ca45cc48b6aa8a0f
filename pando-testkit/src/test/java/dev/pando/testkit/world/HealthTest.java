package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.Readiness.State;
import dev.pando.Status;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readiness, spare voters and the reports of an outage follow what the members can really do. */
@Tag("extended")
final class HealthTest {
    private static final RaftOptions SMALL = Raft.options().segmentBytes(16 << 10);
    private static final long SECOND_NANOS = 1_000_000_000L;

    private static SimulatedCluster cluster(int members, RaftOptions options) {
        SimulatedCluster cluster = SimulatedCluster.of(members, 1, options);
        cluster.runFor(1_000);
        return cluster;
    }

    private static MemberId id(SimulatedMachine machine) {
        return member(machine).self().id();
    }

    private static State state(SimulatedMachine machine) {
        return member(machine).readiness().state();
    }

    private static List<Integer> spareVoters(List<SimulatedMachine> machines) {
        return machines.stream()
                .map(machine -> member(machine).status().spareVoters())
                .toList();
    }

    private static String stateSeenBy(SimulatedMachine leader, SimulatedMachine other) {
        return member(leader).status().members().stream()
                .filter(member -> member.id().equals(id(other)))
                .map(Status.MemberStatus::state)
                .findAny()
                .orElseThrow();
    }

    private static List<MemberEvent.Kind> outages(SimulatedMachine machine) {
        return member(machine).status().events().stream()
                .map(MemberEvent::kind)
                .filter(kind -> kind == MemberEvent.Kind.UNAVAILABLE || kind == MemberEvent.Kind.AVAILABLE)
                .toList();
    }

    private static List<CompletableFuture<?>> appendMany(SimulatedMachine machine) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            appends.add(SimulatedCluster.append(machine, "line " + i + " " + "x".repeat(100)));
        }
        return appends;
    }

    private static void fill(SimulatedMachine machine) {
        machine.disk().setCapacity(machine.disk().used());
    }

    private static void awaitHealth(SimulatedCluster cluster) {
        cluster.runUntil(
                () -> cluster.machines().stream()
                        .allMatch(machine -> member(machine).readiness().equals(Readiness.READY)
                                && member(machine).status().spareVoters() == 1),
                30_000,
                "all are ready and report a spare voter");
    }

    @Test
    void nothingFlapsUnderLoad() {
        SimulatedCluster cluster = cluster(3, SMALL.machine(SumMachine.TYPE, SumMachine::new));
        for (int i = 0; i < 1_500; i++) {
            for (SimulatedMachine machine : cluster.machines()) {
                CompletableFuture<?> unused = SumMachine.on(machine).submitAsync(1L);
            }
            cluster.runFor(5);
            assertThat(cluster.machines()).map(HealthTest::state).containsOnly(State.READY);
            assertThat(spareVoters(cluster.machines())).containsExactly(1, 1, 1);
        }
    }

    @Test
    void aFollowerCountsTheVoterThatOnlyTheLeaderMisses() {
        SimulatedCluster cluster = cluster(5, SMALL);
        SimulatedMachine gone = cluster.othersThan(cluster.leader()).get(0);
        assertThat(spareVoters(cluster.machines())).containsOnly(2);

        gone.crash();
        cluster.runFor(2_000);

        assertThat(spareVoters(cluster.othersThan(gone))).containsOnly(1);
    }

    @Test
    void theLossAndReturnOfTheQuorumAreEachLoggedOnceAsAWarning() throws ReflectiveOperationException {
        SimulatedCluster cluster = cluster(3, SMALL);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine survivor = cluster.othersThan(leader).get(0);
        try (MemberLogCapture lines = new MemberLogCapture()) {
            cluster.othersThan(survivor).forEach(SimulatedMachine::crash);
            cluster.runFor(120_000);

            assertThat(state(survivor)).isEqualTo(State.NO_QUORUM);
            assertThat(spareVoters(List.of(survivor))).containsExactly(0);
            assertThat(lines.take().stream().filter(line -> line.contains("WARN")))
                    .singleElement()
                    .asString()
                    .contains("This member has lost the leader or the quorum");

            cluster.up(leader, MemberBootstrap.Intent.RESUME);
            cluster.runFor(10_000);

            assertThat(state(survivor)).isEqualTo(State.READY);
            assertThat(lines.take().stream().filter(line -> line.contains("can commit again")))
                    .singleElement()
                    .asString()
                    .contains(
                            "WARN",
                            "under leader "
                                    + survivor.member()
                                            .status()
                                            .leader()
                                            .orElseThrow()
                                            .brief());
        }
    }

    @Test
    void aCrashOfTheLeaderIsReportedEvenIfTheElectionIsQuick() {
        SimulatedCluster cluster = cluster(3, SMALL);
        SimulatedMachine leader = cluster.leader();

        leader.crash();
        cluster.runFor(10_000);

        for (SimulatedMachine machine : cluster.othersThan(leader)) {
            assertThat(outages(machine)).containsExactly(MemberEvent.Kind.UNAVAILABLE, MemberEvent.Kind.AVAILABLE);
        }
    }

    @Test
    void startsTransfersAndLeavingReportNoOutage() {
        SimulatedCluster cluster = cluster(3, SMALL);
        cluster.machines().forEach(SimulatedMachine::kill);
        cluster.machines().forEach(machine -> machine.start(MemberBootstrap.Intent.RESUME, List.of()));
        cluster.runFor(15_000);
        cluster.machines().forEach(machine -> machine.slowDiskBy(50)); // so that elections span ticks
        for (int i = 0; i < 10; i++) {
            cluster.await(member(cluster.leader()).transferLeadershipAsync());
            cluster.runFor(1_013);
        }
        SimulatedMachine leaver = cluster.leader();
        CompletableFuture<Void> left = member(leaver).leaveAsync();
        cluster.runUntil(() -> state(leaver) == State.STOPPED, 1_000, "it is no longer ready");
        assertThat(outages(leaver)).isEmpty();
        cluster.await(left);
        cluster.runFor(5_000);

        assertThat(cluster.othersThan(leaver)).flatMap(HealthTest::outages).isEmpty();
    }

    @Test
    void membersStayReadyThroughTransfersUnderLoad() {
        SimulatedCluster cluster = cluster(3, SMALL.machine(SumMachine.TYPE, SumMachine::new));
        cluster.machines().forEach(machine -> machine.slowDiskBy(50)); // so that elections span ticks
        for (int i = 0; i < 5; i++) {
            CompletableFuture<Void> transfer = member(cluster.leader()).transferLeadershipAsync();
            for (int ms = 0; ms < 1_013; ms++) {
                CompletableFuture<?> unused =
                        SumMachine.on(cluster.machines().get(ms % 3)).submitAsync(1L);
                cluster.runFor(1);
                assertThat(cluster.machines()).map(HealthTest::state).containsOnly(State.READY);
            }
            cluster.await(transfer);
        }
    }

    @Test
    void aMemberIsNotReadyIfATransferEndsWithoutALeader() {
        SimulatedCluster cluster = cluster(3, SMALL);
        SimulatedMachine leader = cluster.leader();
        long term = member(leader).term().number();
        CompletableFuture<?> unused = member(leader).transferLeadershipAsync();
        cluster.runUntil(() -> member(leader).term().number() > term, 1_000, "the election begins");

        cluster.othersThan(leader).forEach(SimulatedMachine::crash);
        cluster.runFor(2_500);

        assertThat(state(leader)).isEqualTo(State.NO_QUORUM);
    }

    @Test
    void aMemberThatStartsWithoutAQuorumEventuallyReportsIt() {
        SimulatedCluster cluster = cluster(3, SMALL);
        SimulatedMachine alone = cluster.leader();
        cluster.machines().forEach(SimulatedMachine::kill);

        alone.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runFor(60_000);

        assertThat(outages(alone)).containsExactly(MemberEvent.Kind.UNAVAILABLE);
    }

    @Test
    void aVoterWithAFullDiskIsNeitherReadyNorSpare() {
        SimulatedCluster cluster = cluster(3, SMALL);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine full = cluster.othersThan(leader).get(0);

        fill(full);
        appendMany(leader).forEach(cluster::await);
        cluster.runFor(1_500);

        assertThat(state(full)).isEqualTo(State.DISK_UNWRITABLE);
        assertThat(stateSeenBy(leader, full)).isEqualTo("disk-full");
        assertThat(spareVoters(cluster.machines())).containsOnly(0);
        assertThat(cluster.othersThan(full)).map(HealthTest::state).containsOnly(State.READY);
        full.disk().setCapacity(Long.MAX_VALUE);
        awaitHealth(cluster);
    }

    @Test
    void fullDisksOnAMajorityLeaveNoMemberReady() {
        SimulatedCluster cluster = cluster(5, SMALL);
        SimulatedMachine leader = cluster.leader();
        List<SimulatedMachine> followers = cluster.othersThan(leader);

        followers.subList(0, 3).forEach(HealthTest::fill);
        appendMany(leader);
        cluster.runFor(3_000);

        assertThat(List.of(leader, followers.get(3))).map(HealthTest::state).containsOnly(State.NO_QUORUM);
        assertThat(member(leader).status().obstacle()).startsWith("Too few voters can store entries");
        assertThat(spareVoters(cluster.machines())).containsOnly(0);
    }

    @Test
    void aVoterWithAStalledDiskIsNeitherReadyNorSpare() {
        SimulatedCluster cluster = cluster(3, SMALL);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine stalled = cluster.othersThan(leader).get(0);

        stalled.stallLogFor(10 * SECOND_NANOS);
        cluster.await(SimulatedCluster.append(leader, "one"));
        cluster.runFor(6_000);

        assertThat(state(stalled)).isEqualTo(State.DISK_UNWRITABLE);
        assertThat(spareVoters(cluster.machines())).containsOnly(0);
        awaitHealth(cluster);
    }

    @Test
    void aVoterThatFetchesASnapshotIsNeitherReadyNorSpare() {
        SimulatedCluster cluster = cluster(
                3, SMALL.machine(SumMachine.TYPE, SumMachine::new).compaction(CompactionPolicy.bySize(4 << 10)));
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine behind = cluster.othersThan(leader).get(0);
        behind.kill();
        cluster.runFor(3_000);
        for (int i = 0; i < 800; i++) {
            cluster.await(SumMachine.on(leader).submitAsync(1L));
        }
        cluster.up(behind, MemberBootstrap.Intent.RESUME);
        behind.stallSnapshotsFor(10 * SECOND_NANOS);

        cluster.runFor(4_000);

        assertThat(state(behind)).isEqualTo(State.CATCHING_UP);
        assertThat(stateSeenBy(leader, behind)).isEqualTo("catching-up");
        assertThat(spareVoters(cluster.machines())).containsOnly(0);
        awaitHealth(cluster);
    }

    @Test
    void aRestartedMemberIsNotReadyBeforeItHasAppliedWhatItMissed() {
        SimulatedCluster cluster = SimulatedCluster.withUncommitted(3, 1, SMALL, 16 << 10);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine behind = cluster.othersThan(leader).get(0);
        behind.kill();
        appendMany(leader).forEach(cluster::await);
        long committed = member(leader).status().commitIndex();

        behind.slowDiskBy(100);
        cluster.up(behind, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> state(behind) == State.READY, 60_000, "it is ready");

        assertThat(member(behind).status().appliedIndex()).isEqualTo(committed);
    }

    @Test
    void aFollowerWhoseMessagesDoNotReachTheLeaderIsNotReady() {
        SimulatedCluster cluster = cluster(3, SMALL);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine mute = cluster.othersThan(leader).get(0);

        cluster.network().cut(mute.host(), leader.host());
        cluster.runFor(6_000);

        assertThat(state(mute)).isEqualTo(State.NO_QUORUM);
        assertThat(spareVoters(cluster.machines())).containsOnly(0);
    }

    @Test
    void aVoterUnderRepairIsNoSpare() throws IOException {
        SimulatedCluster cluster = cluster(5, SMALL.scrubBytesPerSecond(64 << 20));
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine corrupt = cluster.othersThan(leader).get(0);
        appendMany(leader).forEach(cluster::await);
        cluster.runFor(1_000);
        for (Map.Entry<Path, byte[]> file : corrupt.disk().files().entrySet()) {
            int offset = new String(file.getValue(), ISO_8859_1).indexOf("line 5 ");
            if (offset >= 0) {
                corrupt.disk().flip(file.getKey(), offset, 1);
            }
        }
        cluster.runUntil(() -> hasFoundCorruption(corrupt), 30_000, "it finds the corruption");
        cluster.othersThan(corrupt).forEach(other -> other.stallDiskFor(1_500_000_000L));

        cluster.runUntil(() -> stateSeenBy(leader, corrupt).equals("repairing"), 1_500, "the leader knows");

        assertThat(member(leader).status().spareVoters()).isEqualTo(1);
        cluster.runUntil(
                () -> spareVoters(cluster.machines()).equals(List.of(2, 2, 2, 2, 2)), 30_000, "it is repaired");
    }

    private static boolean hasFoundCorruption(SimulatedMachine machine) {
        return member(machine).status().events().stream().anyMatch(event -> event.kind() == MemberEvent.Kind.DAMAGED);
    }

    @Test
    void aJointConfigurationSparesOnlyWhatBothOfItsHalvesDo() {
        SimulatedCluster cluster = cluster(5, SMALL);
        SimulatedMachine leader = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(leader);

        others.forEach(other -> other.stallLogFor(SECOND_NANOS)); // keeps the joint configuration from committing
        cluster.reconfigure(leader, new Change.Remove(id(others.get(0))), new Change.Remove(id(others.get(1))));
        cluster.runFor(700);

        assertThat(cluster.configuration(leader).isJoint()).isTrue();
        assertThat(spareVoters(cluster.machines())).containsOnly(1);
    }
}
