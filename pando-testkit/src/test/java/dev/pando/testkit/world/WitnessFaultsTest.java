package dev.pando.testkit.world;

import static dev.pando.testkit.world.BuildsScenario.id;
import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.leads;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.MemberEvent;
import dev.pando.NotDoneException;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Wrong state, halts and failing disks in a cluster with a witness. In a dispute, the results of the two full members
 * differ, and no majority decides which is right.
 *
 * <p>A witness is a voter that stores the log and snapshots, but runs no state machine. The other members are full
 * members.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 *
 * <p>A witness cannot check the snapshots that it copies. The leader approves an index only after the full members have
 * had 2.5 s to compare their results up to it.
 */
@Tag("slow")
final class WitnessFaultsTest {

    /** The size of 96 commands of {@link WitnessedPair#LARGE}. */
    private static final int SMALL_DISK_BYTES = 6 << 20;

    private final WitnessedPair pair = new WitnessedPair(/* seed= */ 1, Build.USUAL);
    private final SimulatedCluster cluster = pair.cluster;

    private SimulatedMachine join(Build build) {
        SimulatedMachine added = cluster.machine();
        added.tune(build);
        cluster.up(added, Intent.JOIN, pair.witness);
        return added;
    }

    /** Loses the only full member, and returns the state that a new one gets from the witness. */
    private String stateFromWitness() {
        // A second witness provides the quorum. It misses an entry, so that the first witness wins the election.
        SimulatedMachine other = pair.addWitness();
        other.kill();
        cluster.await(submit(pair.first, B, "x"));
        pair.first.kill();
        cluster.restartWithoutResults(other, WitnessedPair.WITNESS);
        cluster.runUntil(() -> leads(pair.witness), 10_000, "the witness's election");

        SimulatedMachine added = join(Build.USUAL);
        return cluster.await(read(added, A));
    }

    /** Makes the witness fall behind, so that it must install a snapshot while the full members disagree. */
    private void installDuringDispute() {
        pair.witness.kill();
        cluster.restartWithoutResults(pair.second, Build.DIVERGES);
        cluster.runFor(3_000);
        cluster.await(submit(pair.first, A, "1"));
        pair.writeTwoSnapshotsWorth();
        pair.writeTwoSnapshotsWorth();
        cluster.await(submit(pair.first, B, "x"));
        cluster.runFor(500);
        cluster.await(member(pair.second).compactAsync());
        cluster.restartWithoutResults(pair.witness, WitnessedPair.WITNESS);
        cluster.runFor(5_000);
    }

    @Test
    void witnessReplacesTheSnapshotFromADisputeEvenIfItRestarts() {
        installDuringDispute();
        cluster.await(member(pair.first).removeAsync(id(pair.second)));
        cluster.restartWithoutResults(pair.witness, WitnessedPair.WITNESS);
        cluster.runFor(15_000);

        assertThat(stateFromWitness()).isEqualTo("1");
    }

    @Test
    void witnessReplacesTheSnapshotFromADisputeEvenIfAllMembersRestart() {
        installDuringDispute();
        cluster.await(member(pair.first).removeAsync(id(pair.second)));
        pair.witness.kill();
        pair.first.kill();
        cluster.restartWithoutResults(pair.first, Build.USUAL);
        cluster.restartWithoutResults(pair.witness, WitnessedPair.WITNESS);
        cluster.runFor(15_000);

        assertThat(stateFromWitness()).isEqualTo("1");
    }

    @Test
    void skipOfAnAcknowledgedCommandNeedsForceWhileTheOtherFullMemberIsDown() {
        cluster.restartWithoutResults(pair.second, Build.CORRECTED);
        cluster.runFor(3_000);
        assertThat(cluster.await(submit(pair.second, A, Build.POISON))).isEqualTo("1");
        cluster.runFor(3_000);
        cluster.await(member(pair.witness).compactAsync());
        MemberId lost = id(pair.second);
        pair.second.kill();
        cluster.runFor(5_000);
        long index = status(pair.first).haltedIndex();

        assertThat(cluster.failureOf(member(pair.first).skipAsync(index)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContainingAll("may have applied", "--force");

        cluster.await(member(pair.first).forceSkipAsync(index));
        cluster.await(member(pair.first).removeAsync(lost));
        cluster.runFor(10_000);
        assertThat(stateFromWitness()).isEqualTo("0");
    }

    @Test
    void witnessReplacesItsSnapshotAfterAMemberIsOutvoted() {
        pair.writeTwoSnapshotsWorth();
        SimulatedMachine third = join(Build.USUAL);
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
        long suspectIndex = WitnessedPair.snapshotIndex(pair.witness);
        cluster.await(submit(pair.first, A, "1"));
        cluster.runFor(3_000);

        cluster.await(member(pair.first).replaceStateAsync(id(third)));
        cluster.runFor(20_000);

        assertThat(WitnessedPair.snapshotIndex(pair.witness)).isGreaterThan(suspectIndex);
    }

    @Test
    void leadingWitnessNeitherSkipsNorRetires() {
        SimulatedMachine other = pair.addWitness();
        cluster.await(member(pair.first).reconfigureAsync(Reconfiguration.of(new Change.Demote(id(pair.second)))));
        cluster.failureOf(submit(pair.first, A, Build.POISON));
        cluster.runFor(2_000);
        long index = status(pair.second).haltedIndex();
        pair.first.kill();
        cluster.runFor(5_000);
        assertThat(cluster.leader()).isIn(pair.witness, other);
        long lastIndex = member(pair.second).status().lastIndex();

        assertThat(cluster.failureOf(member(pair.second).skipAsync(index))).hasMessageContaining("is a witness");
        assertThat(cluster.failureOf(member(pair.second).retireAsync(B.name()))).hasMessageContaining("is a witness");
        assertThat(member(pair.second).status().lastIndex()).isEqualTo(lastIndex);

        cluster.restartWithoutResults(pair.first, Build.USUAL);
        cluster.runFor(5_000);
        cluster.await(member(pair.second).skipAsync(index));
        cluster.await(member(pair.second).retireAsync(B.name()));
    }

    @Test
    void leaderWithAStalledDiskTransfersToTheFullMember() {
        pair.first.stallDiskFor(Duration.ofSeconds(60).toNanos());
        writeUntilSecondLeads();
    }

    @Test
    void leaderWithAFullDiskTransfersToTheFullMember() {
        pair.first.disk().setCapacity(1);
        writeUntilSecondLeads();
    }

    private void writeUntilSecondLeads() {
        long term = member(pair.second).status().term();
        for (int i = 0; i < 16; i++) {
            cluster.await(submit(pair.second, B, WitnessedPair.LARGE));
            cluster.runFor(250);
        }
        assertThat(leads(pair.second)).isTrue();
        assertThat(member(pair.second).status().term()).isEqualTo(term + 1);
    }

    @Test
    void disputeDoesNotFillTheDiskOfAWitness() {
        cluster.restartWithoutResults(pair.second, Build.DIVERGES);
        cluster.runFor(3_000);
        cluster.await(submit(pair.first, A, "1"));
        pair.witness.disk().setCapacity(SMALL_DISK_BYTES);
        for (int i = 0; i < 12; i++) {
            pair.writeTwoSnapshotsWorth();
        }
        pair.second.kill();
        for (int i = 0; i < 12; i++) {
            pair.writeTwoSnapshotsWorth();
        }

        assertThat(member(pair.witness).status().events())
                .noneMatch(event -> event.kind() == MemberEvent.Kind.FULL_DISK);
    }

    @Test
    void witnessWithoutSpaceForTheEntriesUpToTheLeadersSnapshotInstallsIt() {
        WitnessedPair rarelyCompacting = new WitnessedPair(
                /* seed= */ 1, options -> Build.USUAL.apply(options).compaction(CompactionPolicy.bySize(1 << 30)));
        rarelyCompacting.writeTwoSnapshotsWorth();
        rarelyCompacting.cluster.limitBandwidth(rarelyCompacting.witness, 8 << 20);
        rarelyCompacting.witness.disk().setCapacity(SMALL_DISK_BYTES);
        for (int i = 0; i < 200; i++) {
            rarelyCompacting.cluster.await(submit(rarelyCompacting.first, B, WitnessedPair.LARGE));
        }
        rarelyCompacting.second.kill();

        assertThat(rarelyCompacting.cluster.millisUntil(submit(rarelyCompacting.first, A, "1")))
                .isLessThan(15_000);
    }

    @Test
    void replicatedTimeStandsStillWhileAWitnessLeads() {
        pair.addWitness();
        cluster.await(member(pair.first).removeAsync(id(pair.second)));
        cluster.await(submit(pair.first, A, "1"));
        long beforeMs = cluster.replicatedTimeMs(pair.first);
        pair.first.kill();
        cluster.runFor(60_000);
        SimulatedMachine added = join(Build.USUAL);
        cluster.await(submit(added, A, "1"));

        assertThat(cluster.replicatedTimeMs(added) - beforeMs).isLessThan(10_000);
    }
}
