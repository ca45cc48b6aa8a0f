package dev.pando.testkit.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostedGroup;
import dev.pando.Raft;
import dev.pando.runtime.local.LocalMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A replica whose failure a restart repairs needs no operator. */
final class SelfRepairTest {
    private final HostScenario s = HostScenario.of(2, 1, Raft.options(), group -> LastValue.OPTIONS
            .segmentBytes(8 << 10)
            .joinTimeout(Duration.ofSeconds(10)));
    private final SimulatedHost a = s.host(0);
    private final SimulatedHost b = s.host(1);

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            s.await(HostScenario.member(a, "g").machine(LastValue.TYPE).submitAsync(new byte[2_000]));
        }
    }

    /** Leaves host a down with a corrupt snapshot, and host b without any snapshot. */
    private Path corruptSnapshot() throws IOException {
        s.grow("g");
        write(20);
        s.await(HostScenario.member(a, "g").compactAsync());
        write(2);
        s.runFor(1_000);
        a.kill();
        s.history("g").damaged(a.machine());
        Path snapshot = a.disk().files().keySet().stream()
                .filter(file -> file.toString().endsWith(".snapshot"))
                .findFirst()
                .orElseThrow();
        a.disk().flip(snapshot, a.disk().bytes(snapshot).length - 33, 1);
        return snapshot;
    }

    private void failWhileThePeerIsDown() throws IOException {
        a.disk().flip(corruptSnapshot(), 20, 1); // a start notices a corrupt header
        b.kill();
        s.restart(a);
        s.runUntil(() -> a.state("g").state() == HostedGroup.State.FAILED, 60_000, "the repair to time out");
    }

    @Test
    void thePeerTakesASnapshotSoThatTheMemberKeepsRunning() throws IOException {
        corruptSnapshot();
        s.restart(a);
        LocalMember member = HostScenario.member(a, "g");

        s.runFor(30_000);
        assertThat(a.member("g")).isSameAs(member);
        write(1);
    }

    @Test
    void aReplicaRestartsIfOnlyItsPeersLogCanRepairIt() throws IOException {
        corruptSnapshot();
        b.disk().setCapacity(b.disk().used());
        s.restart(a);
        LocalMember first = HostScenario.member(a, "g");

        s.runUntil(() -> first.closed().isDone() && a.member("g") != null, 60_000, "the replica to restart");
        b.disk().setCapacity(Long.MAX_VALUE);
        write(1);
    }

    @Test
    void aRepairIsRetriedUntilThePeerIsBack() throws IOException {
        failWhileThePeerIsDown();
        s.runFor(300_000);
        s.restart(b);

        s.runUntil(() -> a.member("g") != null, 90_000, "the replica to be repaired");
        write(1);
    }

    @Test
    void aReplicaThatAnOperatorHasStoppedIsNotRestarted() throws IOException {
        failWhileThePeerIsDown();
        s.await(a.runtime().stop("g"));
        s.restart(b);

        s.runFor(90_000);
        assertThat(a.member("g")).isNull();
    }
}
