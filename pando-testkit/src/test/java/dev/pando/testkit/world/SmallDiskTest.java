package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member whose disk is smaller than a default log segment must compact its log before the disk is full. */
@Tag("extended")
final class SmallDiskTest {
    private static final int DISK_BYTES = 8 << 20;

    private static void writeMoreThanTheDiskHolds(SimulatedCluster cluster, SimulatedMachine leader) {
        for (int i = 0; i < 100; i++) {
            cluster.await(
                    SimulatedCluster.member(leader).machine(LastValue.TYPE).submitAsync(new byte[100_000]));
        }
        assertThat(SimulatedCluster.member(leader).status().events())
                .extracting(MemberEvent::kind)
                .contains(MemberEvent.Kind.SNAPSHOT_TAKEN)
                .doesNotContain(MemberEvent.Kind.FULL_DISK);
    }

    @Test
    void aMemberWithDefaultSizesNeverFillsItsDisk() {
        SimulatedCluster cluster = SimulatedCluster.of(1, /* seed= */ 1, LastValue.OPTIONS.segmentBytes(64 << 10));
        SimulatedMachine only = cluster.leader();
        only.disk().setCapacity(DISK_BYTES);
        cluster.restart(only, options -> options.segmentBytes(Raft.options().segmentBytes()));

        writeMoreThanTheDiskHolds(cluster, only);
    }

    @Test
    void theLogKeptForASlowTransferIsReleasedBeforeTheDiskFills() {
        SimulatedCluster cluster = SimulatedCluster.of(
                3,
                /* seed= */ 1,
                LastValue.OPTIONS
                        .segmentBytes(64 << 10)
                        .snapshotBytesPerSecond(256 << 10)
                        .compaction(CompactionPolicy.bySize(500_000)));
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine behind = cluster.othersThan(leader).get(0);
        byte[] incompressible = new byte[1_000_000];
        new SplittableRandom(1).nextBytes(incompressible);

        // The follower misses compacted entries, and needs a snapshot that takes about four seconds to transfer.
        behind.crash();
        for (int i = 0; i < 3; i++) {
            cluster.await(
                    SimulatedCluster.member(leader).machine(LastValue.TYPE).submitAsync(incompressible));
            cluster.runFor(1_000);
        }
        cluster.up(behind, MemberBootstrap.Intent.RESUME);
        cluster.runFor(300);
        leader.disk().setCapacity(DISK_BYTES);

        writeMoreThanTheDiskHolds(cluster, leader);
    }
}
