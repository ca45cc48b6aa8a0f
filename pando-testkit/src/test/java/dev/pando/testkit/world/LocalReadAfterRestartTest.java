package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restarted member replays what it knows to be committed before it serves a local read, and needs no leader. */
final class LocalReadAfterRestartTest {
    private static final int WRITES = 20;

    /** A snapshot at the close would leave nothing to replay. */
    private static final RaftOptions OPTIONS = Raft.options()
            .segmentBytes(64 << 10)
            .compaction(CompactionPolicy.never())
            .machine(SumMachine.TYPE, SumMachine::new);

    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1, OPTIONS);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);

    private void writeThrough(SimulatedMachine machine) {
        for (int i = 0; i < WRITES; i++) {
            cluster.await(SumMachine.on(machine).submitAsync(1L));
        }
    }

    private void close(SimulatedMachine machine) {
        member(machine).closeAsync(/* isEphemeral= */ false);
        cluster.await(member(machine).closed());
    }

    /** Resumes the member with a slow disk, while all other members are down. */
    private void resumeAlone(SimulatedMachine machine) {
        cluster.machines().forEach(SimulatedMachine::kill);
        machine.slowDiskBy(50);
        assertThat(machine.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
    }

    private long readLocally(SimulatedMachine machine) {
        return cluster.await(SumMachine.on(machine).readAsync(0L, Consistency.LOCAL));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closedMemberShowsItsOwnWritesWithoutALeader(boolean isLeader) {
        SimulatedMachine writer = isLeader ? leader : follower;
        writeThrough(writer);
        close(writer);

        resumeAlone(writer);
        assertThat(readLocally(writer)).isEqualTo(WRITES);

        close(writer);
        resumeAlone(writer);
        assertThat(readLocally(writer)).as("after a run without a leader").isEqualTo(WRITES);
    }

    @Test
    void clientsLocalReadWaitsForTheReplay() {
        writeThrough(follower);
        close(follower);
        resumeAlone(follower);
        follower.stallLogFor(300_000_000);

        List<CompletableFuture<Long>> reads = new ArrayList<>();
        cluster.machine().startClient((loop, transport) -> {
            var client = new ThreadlessClient(loop, transport, new SeededRandom(1), List.of(follower.address()));
            reads.add(client.read(SumMachine.TYPE, 0L, Consistency.LOCAL));
        });

        assertThat(cluster.await(reads.get(0))).isEqualTo(WRITES);
    }

    @Test
    void crashedMemberShowsWhatItsLogProvesToBeCommitted() {
        writeThrough(leader);
        leader.crash();

        resumeAlone(leader);

        assertThat(readLocally(leader)).isEqualTo(WRITES - 1);
    }

    @Test
    void closedMemberDoesNotShowAnUncommittedWrite() {
        writeThrough(leader);
        cluster.cutOff(leader, cluster.othersThan(leader));
        CompletableFuture<Long> uncommitted = SumMachine.on(leader).submitAsync(1_000L);
        cluster.runFor(100);
        close(leader);

        resumeAlone(leader);

        assertThat(uncommitted).isCompletedExceptionally();
        assertThat(readLocally(leader)).isEqualTo(WRITES);
    }
}
