package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot transfer that takes four seconds, while the leader is written to and takes a snapshot every 500 ms. */
@Tag("extended")
final class CatchUpRetentionTest {
    private static final int ENTRY_BYTES = 20_000;
    private static final int SEGMENT_BYTES = 16 << 10;
    private static final RaftOptions OPTIONS =
            Raft.options().segmentBytes(SEGMENT_BYTES).snapshotBytesPerSecond(256 << 10);

    private final byte[] state = new byte[1 << 20];
    private SimulatedCluster cluster;
    private SimulatedMachine leader;
    private SimulatedMachine behind;
    private long maxLogBytes;

    private void startTransfer(RaftOptions options) {
        new Random(1).nextBytes(state);
        cluster = SimulatedCluster.of(3, 1, options);
        leader = cluster.leader();
        behind = cluster.othersThan(leader).get(0);
        behind.crash();
        write(4);
        cluster.up(behind, MemberBootstrap.Intent.RESUME);
    }

    private void write(int snapshots) {
        for (int i = 0; i < snapshots; i++) {
            for (int j = 0; j < 5; j++) {
                cluster.await(member(leader).log().appendAsync(new byte[ENTRY_BYTES]));
                cluster.runFor(100);
            }
            cluster.await(member(leader).log().compactAsync(applied(leader), List.of(state)));
            maxLogBytes = Math.max(maxLogBytes, logBytes());
        }
    }

    private long logBytes() {
        cluster.runFor(100); // until the status is refreshed
        return member(leader).status().vitals().storage().logBytes();
    }

    private static long applied(SimulatedMachine machine) {
        return member(machine).status().appliedIndex();
    }

    @Test
    void oneSnapshotIsEnoughUnderSustainedWrites() {
        startTransfer(OPTIONS);

        write(12);

        assertThat(applied(behind)).isEqualTo(applied(leader));
        assertThat(cluster.sources(behind)).containsExactly(leader);
    }

    @Test
    void theLeaderCompactsAsSoonAsTheMemberHasCaughtUp() {
        startTransfer(OPTIONS);
        write(5);
        assertThat(logBytes()).isGreaterThan(20L * ENTRY_BYTES);

        cluster.runUntil(() -> applied(behind) == applied(leader), 10_000, "the member has caught up");

        assertThat(logBytes()).isLessThan(3L * ENTRY_BYTES);
    }

    @Test
    void theLeaderKeepsTheLogThroughAShortOutageButNotALongOne() {
        startTransfer(OPTIONS);
        write(4);
        long kept = logBytes();

        behind.crash();
        cluster.runFor(5_000);
        assertThat(logBytes()).isEqualTo(kept);
        cluster.runFor(6_000);
        assertThat(logBytes()).isLessThan(3L * ENTRY_BYTES);
    }

    @Test
    void theLogStaysWithinTheLimitAndTheLeaderWarns() throws Exception {
        int limit = 300_000;
        try (MemberLogCapture lines = new MemberLogCapture()) {
            startTransfer(OPTIONS.catchUpLogBytes(limit));

            write(12);

            assertThat(maxLogBytes).isBetween(limit / 2L, (long) limit + ENTRY_BYTES);
            assertThat(lines.take())
                    .filteredOn(line -> line.contains("cannot catch up"))
                    .singleElement()
                    .asString()
                    .contains("WARN", "catchUpLogBytes", "300000");
        }
        cluster.runUntil(() -> applied(behind) == applied(leader), 10_000, "it catches up once the writes end");
    }

    @Test
    void aFullDiskEndsTheRetention() {
        startTransfer(OPTIONS);
        write(4);
        long kept = logBytes();

        leader.disk().setCapacity(leader.disk().used());
        cluster.await(member(leader).log().appendAsync(new byte[3 * ENTRY_BYTES]));
        cluster.runFor(200);

        assertThat(logBytes()).isLessThan(kept / 2);
    }

    @Test
    void aMemberThatGoesDownDuringItsTransferPostponesNoLaterCompaction() {
        startTransfer(OPTIONS);
        write(4);

        behind.crash();
        write(2);

        assertThat(logBytes()).isLessThan(3L * ENTRY_BYTES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatHasJustCrashedOrBeenCutOffPostponesNoCompaction(boolean crashes) {
        cluster = SimulatedCluster.withUncommitted(3, 1, OPTIONS, ENTRY_BYTES);
        leader = cluster.leader();
        behind = cluster.othersThan(leader).get(0);
        if (crashes) {
            behind.crash();
        } else {
            cluster.cutOff(behind, List.of(leader));
        }

        for (int i = 0; i < 20; i++) {
            cluster.await(member(leader).log().appendAsync(new byte[ENTRY_BYTES]));
            cluster.await(member(leader).log().compactAsync(applied(leader), List.of()));
            assertThat(logBytes()).isLessThan(4L * ENTRY_BYTES);
        }
    }
}
