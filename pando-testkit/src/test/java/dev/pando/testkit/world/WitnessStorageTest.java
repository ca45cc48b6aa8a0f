package dev.pando.testkit.world;

import static dev.pando.testkit.world.BuildsScenario.id;
import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.append;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.pando.CompactionPolicy;
import dev.pando.MachineHaltedException;
import dev.pando.MemberEvent;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A witness compacts its log with the leader's snapshots, and takes no part in comparing results. In a dispute, the
 * results of the two full members differ, and no majority decides which is right.
 *
 * <p>A witness is a voter that stores the log and snapshots, but runs no state machine. The other members are full
 * members: {@code pair.first}, which leads at the start, and {@code pair.second}.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 *
 * <p>A witness cannot check the snapshots that it copies. The leader approves an index only after the full members have
 * had 2.5 s to compare their results up to it.
 */
@Tag("slow")
final class WitnessStorageTest {

    /** Where a snapshot file is corrupted: near its end, so that its header stays valid. */
    private static final int CORRUPT_BYTE_FROM_END = 33;

    /** The size of 96 commands of {@link WitnessedPair#LARGE}. */
    private static final int SMALL_DISK_BYTES = 6 << 20;

    private final WitnessedPair pair = new WitnessedPair(/* seed= */ 1, Build.USUAL);
    private final SimulatedCluster cluster = pair.cluster;

    @Test
    void witnessCompactsWithTheLeadersSnapshotAndRestartsFromIt() {
        pair.writeTwoSnapshotsWorth();
        pair.writeTwoSnapshotsWorth();
        cluster.restartWithoutResults(pair.witness, WitnessedPair.WITNESS);
        cluster.runFor(2_000);

        assertThat(WitnessedPair.snapshotIndex(pair.witness)).isEqualTo(WitnessedPair.snapshotIndex(pair.first));
        assertThat(WitnessedPair.logBytes(pair.witness)).isLessThan(2L * Build.SNAPSHOT_AFTER_BYTES);
        assertThat(member(pair.witness).readiness().isReady()).isTrue();
        assertThat(member(pair.witness).status().events()).noneMatch(event -> event.kind() == MemberEvent.Kind.FAILURE);
    }

    @Test
    void witnessThatWasDownInstallsASnapshot() {
        pair.witness.kill();
        pair.writeTwoSnapshotsWorth();
        pair.writeTwoSnapshotsWorth();
        cluster.restartWithoutResults(pair.witness, WitnessedPair.WITNESS);
        pair.second.kill();

        assertThat(cluster.await(submit(pair.first, A, "1"))).isEqualTo("1");
        assertThat(cluster.sources(pair.witness)).containsExactly(pair.first);
    }

    @Test
    void witnessScrubsItsSnapshotAndReplacesACorruptOne() {
        pair.writeTwoSnapshotsWorth();
        cluster.restartWithoutResults(
                pair.witness, options -> WitnessedPair.WITNESS.apply(options).scrubBytesPerSecond(64 << 20));
        cluster.runFor(1_000);

        pair.witness.disk().files().forEach((file, bytes) -> {
            if (file.toString().endsWith(".snapshot")) {
                assertThatNoException()
                        .isThrownBy(() ->
                                pair.witness.disk().flip(file, bytes.length - CORRUPT_BYTE_FROM_END, /* mask= */ 1));
            }
        });
        cluster.runFor(10_000);

        assertThat(member(pair.witness).status().events())
                .extracting(MemberEvent::kind)
                .containsSubsequence(MemberEvent.Kind.DAMAGED, MemberEvent.Kind.MENDED);
    }

    @Test
    void witnessWithASmallDiskGetsSnapshotsBeforeTheLeadersPolicyIsDue() {
        WitnessedPair rarelyCompacting = new WitnessedPair(
                /* seed= */ 1, options -> Build.USUAL.apply(options).compaction(CompactionPolicy.bySize(1 << 30)));
        rarelyCompacting.second.kill();
        rarelyCompacting.writeTwoSnapshotsWorth();
        rarelyCompacting.witness.disk().setCapacity(SMALL_DISK_BYTES);

        for (int i = 0; i < 160; i++) {
            rarelyCompacting.cluster.await(submit(rarelyCompacting.first, B, WitnessedPair.LARGE));
        }

        assertThat(member(rarelyCompacting.witness).status().events())
                .extracting(MemberEvent::kind)
                .doesNotContain(MemberEvent.Kind.FULL_DISK);
    }

    @Test
    void laggingFullMemberDoesNotStallWritesByFillingTheWitnessesDisk() {
        pair.witness.disk().setCapacity(8 << 20);
        cluster.limitBandwidth(pair.second, 40_000);

        for (int i = 0; i < 200; i++) {
            assertThat(cluster.millisUntil(submit(pair.first, B, WitnessedPair.LARGE)))
                    .isLessThan(1_000);
            cluster.runFor(500);
        }
    }

    @Test
    void witnessWaitsForTheResultsOfAFullMemberThatLagsBriefly() {
        cluster.restartWithoutResults(pair.second, Build.DIVERGES);
        cluster.runFor(30_000);
        cluster.limitBandwidth(pair.second, 80_000);
        for (int i = 0; i < 6; i++) {
            cluster.await(submit(pair.first, B, WitnessedPair.LARGE));
        }
        long agreedIndex = member(pair.first).status().commitIndex();
        cluster.await(submit(pair.first, A, "1"));
        cluster.await(member(pair.first).compactAsync());

        cluster.runFor(30_000);

        assertThat(WitnessedPair.snapshotIndex(pair.witness)).isLessThanOrEqualTo(agreedIndex);
    }

    @Test
    void witnessDoesNotMakeALeaderCompactWhosePolicyIsNever() {
        WitnessedPair keeping = new WitnessedPair(
                /* seed= */ 1, options -> Build.USUAL.apply(options).compaction(CompactionPolicy.never()));
        keeping.writeTwoSnapshotsWorth();

        keeping.cluster.await(member(keeping.witness).compactAsync());

        assertThat(WitnessedPair.snapshotIndex(keeping.first)).isZero();
    }

    @Test
    void haltLimitDoesNotWaitForAWitnessToTakeOver() {
        cluster.failureOf(submit(pair.first, A, Build.POISON));

        // Grow the log to the limit at which a halted leader rejects commands.
        for (int i = 0; i < 64; i++) {
            cluster.await(submit(pair.first, B, WitnessedPair.LARGE));
        }
        cluster.runFor(1_000);

        assertThat(cluster.failureOf(submit(pair.first, B, "x"))).hasMessageContaining("skip the failing command");
    }

    @Test
    void compactionOfAWitnessMakesTheLeaderTakeASnapshot() {
        cluster.await(submit(pair.first, A, "1"));
        cluster.runFor(500);

        assertThat(cluster.await(member(pair.witness).compactAsync()).firstIndex())
                .isEqualTo(member(pair.first).status().commitIndex() + 1);
    }

    /** During a dispute, the leader's state may be the wrong one, so the witness does not copy its snapshots. */
    @Test
    void disputeHaltsNeitherFullMemberAndSuspendsCopiesUntilOneIsRemoved() {
        cluster.restartWithoutResults(pair.second, Build.DIVERGES);
        cluster.runFor(3_000);
        cluster.await(submit(pair.first, A, "1"));
        pair.writeTwoSnapshotsWorth();

        assertThat(WitnessedPair.snapshotIndex(pair.witness)).isZero();
        assertThat(states(pair.first)).isEqualTo(states(pair.second)).containsExactly("a running", "b running");

        cluster.await(member(pair.first).removeAsync(id(pair.second)));
        cluster.runFor(10_000);
        assertThat(WitnessedPair.snapshotIndex(pair.witness)).isPositive();
    }

    @Test
    void twoOfThreeFullMembersOutvoteTheThirdBesideAWitness() {
        SimulatedMachine third = cluster.machine();
        third.tune(Build.DIVERGES);
        cluster.up(third, MemberBootstrap.Intent.JOIN, pair.first);
        cluster.await(submit(pair.first, A, "1"));

        cluster.runUntil(() -> states(third).contains("a halted"), 10_000, "the halt");
    }

    @Test
    void haltedLeaderKeepsItsTermAndAcceptsASkip() {
        long term = member(pair.first).status().term();
        MachineHaltedException halt = (MachineHaltedException) cluster.failureOf(submit(pair.first, A, Build.POISON));
        long index = halt.index();
        cluster.runFor(10_000);

        cluster.await(member(pair.second).skipAsync(index));
        cluster.runFor(8_000);

        assertThat(member(pair.first).status().term()).isEqualTo(term);
        assertThat(WitnessedPair.snapshotIndex(pair.witness)).isGreaterThan(index);
    }

    @Test
    void witnessDoesNotCountAsTheLastHealthyVoter() {
        cluster.restartWithoutResults(pair.second, Build.THROWS);
        cluster.await(submit(pair.first, A, "1"));
        cluster.runFor(2_000);

        assertThat(cluster.failureOf(member(pair.second).removeAsync(id(pair.first))))
                .hasMessageContaining("no healthy voter");
    }

    @Test
    void witnessOfARawLogDeletesOnlyWhatItsLeaderHasDeleted() {
        WitnessedPair raw = new WitnessedPair(/* seed= */ 1, WitnessedPair.RAW);
        for (int i = 0; i < 8; i++) {
            raw.cluster.await(append(raw.first, WitnessedPair.LARGE));
        }
        raw.cluster.runFor(1_000);
        long last = member(raw.first).status().commitIndex();

        assertThat(raw.cluster.await(member(raw.witness).compactAsync(last)).firstIndex())
                .isOne();

        raw.cluster.await(member(raw.first).compactAsync(last));
        raw.cluster.runFor(2_000);
        assertThat(WitnessedPair.snapshotIndex(raw.witness)).isEqualTo(last);
        assertThat(WitnessedPair.logBytes(raw.witness)).isLessThan(4L * WitnessedPair.LARGE.length());
    }

    @Test
    void witnessServesNoEntryThatItsSnapshotCoversEvenAfterARestart() {
        cluster.await(submit(pair.first, A, "1"));
        long index = cluster.await(member(pair.first).compactAsync()).snapshotIndex();
        cluster.await(submit(pair.first, A, "2"));
        cluster.runFor(8_000);
        assertThat(member(pair.witness).log().firstIndex()).isEqualTo(index + 1);

        pair.first.kill();
        pair.second.kill();
        cluster.restartWithoutResults(pair.witness, WitnessedPair.WITNESS);
        cluster.runFor(500);
        assertThat(member(pair.witness).log().firstIndex()).isEqualTo(index + 1);
    }
}
