package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostedGroup;
import dev.pando.Raft;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.world.LastValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A host repairs a replica with a corrupt snapshot without an operator, and restarts the replica if necessary. The
 * hosts a and b run the group "g". A final write shows that both replicas work, because a commit needs both.
 */
@Tag("extended")
final class SelfRepairTest {

    /** A position in a snapshot file's header. */
    private static final int HEADER_OFFSET = 20;

    /** Where a snapshot file is corrupted: near its end, so that its header stays valid. */
    private static final int CORRUPT_BYTE_FROM_END = 33;

    private final HostScenario scenario = HostScenario.of(
            2,
            /* seed= */ 1,
            Raft.options(),
            group -> LastValue.OPTIONS.segmentBytes(8 << 10).joinTimeout(Duration.ofSeconds(10)));
    private final SimulatedHost a = scenario.host(0);
    private final SimulatedHost b = scenario.host(1);

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            scenario.await(HostScenario.member(a, "g").machine(LastValue.TYPE).submitAsync(new byte[2_000]));
        }
    }

    /** Leaves host a down with a corrupt snapshot, and host b without any snapshot. */
    private Path corruptSnapshot() throws IOException {
        scenario.grow("g");
        write(20);
        scenario.await(HostScenario.member(a, "g").compactAsync());
        write(2);
        scenario.runFor(1_000);
        a.kill();
        scenario.history("g").damaged(a.machine());
        Path snapshot = a.disk().files().keySet().stream()
                .filter(file -> file.toString().endsWith(".snapshot"))
                .findFirst()
                .orElseThrow();
        a.disk().flip(snapshot, a.disk().bytes(snapshot).length - CORRUPT_BYTE_FROM_END, /* mask= */ 1);
        return snapshot;
    }

    private void failWhileThePeerIsDown() throws IOException {
        Path snapshot = corruptSnapshot();
        a.disk().flip(snapshot, HEADER_OFFSET, /* mask= */ 1); // a start notices a corrupt header
        b.kill();
        scenario.restart(a);
        scenario.runUntil(() -> a.state("g").state() == HostedGroup.State.FAILED, 60_000, "the repair to time out");
    }

    @Test
    void thePeerTakesASnapshotSoThatTheMemberKeepsRunning() throws IOException {
        corruptSnapshot();
        scenario.restart(a);
        LocalMember member = HostScenario.member(a, "g");

        scenario.runFor(30_000);
        assertThat(a.member("g")).isSameAs(member);
        write(1);
    }

    @Test
    void aReplicaRestartsIfOnlyItsPeersLogCanRepairIt() throws IOException {
        corruptSnapshot();
        b.disk().setCapacity(b.disk().used()); // so that the peer cannot take a snapshot
        scenario.restart(a);
        LocalMember first = HostScenario.member(a, "g");

        scenario.runUntil(() -> first.closed().isDone() && a.member("g") != null, 60_000, "the replica to restart");
        b.disk().setCapacity(Long.MAX_VALUE);
        write(1);
    }

    @Test
    void aRepairIsRetriedUntilThePeerIsBack() throws IOException {
        failWhileThePeerIsDown();
        scenario.runFor(300_000);
        scenario.restart(b);

        scenario.runUntil(() -> a.member("g") != null, 90_000, "the replica to be repaired");
        write(1);
    }

    @Test
    void aReplicaThatAnOperatorHasStoppedIsNotRestarted() throws IOException {
        failWhileThePeerIsDown();
        scenario.await(a.runtime().stop("g"));
        scenario.restart(b);

        scenario.runFor(90_000);
        assertThat(a.member("g")).isNull();
    }
}
