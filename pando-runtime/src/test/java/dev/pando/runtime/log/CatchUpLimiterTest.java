package dev.pando.runtime.log;

import static dev.pando.runtime.FakeReplica.ON_B;
import static dev.pando.runtime.FakeReplica.ON_C;
import static dev.pando.runtime.env.HostBudgets.MAX_CATCH_UP_REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.core.FollowerStatus;
import dev.pando.core.Ready;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.FakeReplica;
import dev.pando.runtime.ManualLoop;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.env.MemoryBudgets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The first group starts a read for its follower on host B, and other groups take that host's remaining permits. */
final class CatchUpLimiterTest {
    private final ManualLoop loop = new ManualLoop();
    private final HostBudgets host = new HostBudgets(new MemoryBudgets(1 << 30));
    private final List<String> reads = new ArrayList<>();
    private final Leader first = new Leader("first");
    private final Leader late = new Leader("late");

    private final class Leader {
        private final CatchUpLimiter limiter;
        private List<FollowerStatus> followers = List.of();

        Leader(String name) {
            limiter = new CatchUpLimiter(
                    new FakeReplica(loop, host, Raft.options(), null).node,
                    () -> followers,
                    load -> reads.add(name + " " + load.fromIndex()));
        }

        void load(MemberId follower, long fromIndex) {
            limiter.load(new Ready.Load(follower, fromIndex, 1));
            loop.runUntil(0);
        }

        void acknowledged(long matchIndex) {
            followers = List.of(new FollowerStatus(ON_B, FollowerStatus.State.PIPELINE, matchIndex, true, 0));
            limiter.releaseAcknowledged();
            loop.runUntil(0);
        }
    }

    @BeforeEach
    void takeAllPermits() {
        first.load(ON_B, 10);
        for (int i = 1; i < MAX_CATCH_UP_REQUESTS; i++) {
            new Leader("other").load(ON_B, 1);
        }
        assertThat(reads).hasSize(MAX_CATCH_UP_REQUESTS);
        reads.clear();
    }

    @Test
    void aReturningHostIsNotFloodedByCatchUp() {
        late.load(ON_B, 1);
        first.load(ON_B, 20);
        first.acknowledged(9);
        assertThat(reads).isEmpty();

        first.acknowledged(19);
        assertThat(reads).containsExactly("late 1");
        late.acknowledged(1);
        assertThat(reads).containsExactly("late 1", "first 20");
    }

    @Test
    void anotherHostIsNotDelayed() {
        late.load(ON_C, 1);
        assertThat(reads).containsExactly("late 1");
    }

    @Test
    void aResendReplacesTheLostRequest() {
        first.load(ON_B, 10);
        assertThat(reads).containsExactly("first 10");
    }

    @Test
    void theLatestLoadIsReadEvenIfItWasAcknowledgedWhileItWaited() {
        late.load(ON_B, 1);
        late.load(ON_B, 2);
        late.acknowledged(5);

        first.acknowledged(10);
        late.acknowledged(5);

        assertThat(reads).containsExactly("late 2");
    }

    @Test
    void aFormerLeaderAndAStoppedReplicaReturnTheirPermits() {
        late.load(ON_B, 1);
        new Leader("last").load(ON_B, 1);

        first.limiter.releaseAcknowledged(); // has no followers
        loop.runUntil(0);
        late.limiter.close();
        loop.runUntil(0);

        assertThat(reads).containsExactly("late 1", "last 1");
    }

    @Test
    void anUnresponsiveFollowerHoldsItsPermitForThreeElectionTimeouts() {
        late.load(ON_B, 1);
        loop.runUntil(TimeUnit.SECONDS.toNanos(3) - 1);
        assertThat(reads).isEmpty();
        loop.runUntil(TimeUnit.SECONDS.toNanos(3));
        assertThat(reads).containsExactly("late 1");
    }
}
