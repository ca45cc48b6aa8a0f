package dev.pando.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.runtime.FakeReplica;
import dev.pando.runtime.ManualLoop;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.env.MemoryBudgets;
import dev.pando.runtime.env.ReplicaBudgets;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pending appends and the unsent results of the replicas of one host, with a budget of 16 MiB for each. */
final class PendingBudgetTest {
    private static final int KIB = 1 << 10;

    private final HostBudgets host = new HostBudgets(new MemoryBudgets(128 << 20));

    private static PendingBytesLimiter limiter(ReplicaBudgets budgets) {
        return new PendingBytesLimiter(64 << 20, budgets.pending(), BlockingGuard.NONE);
    }

    private static long fillKibibytes(PendingBytesLimiter limiter) {
        while (limiter.tryAcquire(KIB)) {}
        return limiter.pendingBytes() / KIB;
    }

    @Test
    void oneGroupGetsHalfAndOverloadedGroupsLeaveCapacityForTheNext() {
        assertThat(Stream.generate(() -> fillKibibytes(limiter(host.forReplica())))
                        .limit(3))
                .containsExactly(8_192L, 4_096L, 2_048L);
    }

    @Test
    void aGroupWithNothingPendingIsAdmittedWhenTheBudgetIsUsedUp() {
        assertThat(limiter(host.forReplica()).tryAcquire(32 << 20)).isTrue();
        assertThat(fillKibibytes(limiter(host.forReplica()))).isEqualTo(1);
    }

    @Test
    void completedAppendsAndStoppedReplicasReturnTheirBytesOnce() {
        PendingBytesLimiter completing = limiter(host.forReplica());
        for (long left = fillKibibytes(completing); left > 0; left--) {
            completing.release(KIB);
        }
        ReplicaBudgets stopping = host.forReplica();
        PendingBytesLimiter abandoned = limiter(stopping);
        fillKibibytes(abandoned);
        stopping.close();
        stopping.close();
        abandoned.release(1 << 20);

        assertThat(fillKibibytes(limiter(host.forReplica()))).isEqualTo(8_192);
    }

    @Test
    void resultsForASlowClientAreDiscardedBeyondTheGroupsShare() {
        FakeReplica replica = new FakeReplica(new ManualLoop(), host, Raft.options(), null);
        ResultOutbox outbox = new ResultOutbox(replica.node, Long.MAX_VALUE);
        Connection stalled = FakeReplica.fake(Connection.class, (proxy, method, args) -> switch (method.getName()) {
            case "queuedBytes" -> 4L << 20;
            case "hashCode" -> 1;
            default -> throw new AssertionError(method);
        });
        byte[] result = new byte[1 << 20];

        for (int sequence = 1; sequence <= 20; sequence++) {
            outbox.send(stalled, new Packet.CommandResults(1, sequence, List.of(result)));
        }

        assertThat(host.forReplica().results().limit(Long.MAX_VALUE)).isEqualTo(8 << 20);
        outbox.connectionClosed(stalled);
        assertThat(host.forReplica().results().limit(Long.MAX_VALUE)).isEqualTo(16 << 20);
    }
}
