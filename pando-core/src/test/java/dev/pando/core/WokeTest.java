package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.OPTIONS;
import static dev.pando.core.Fixture.preVote;
import static dev.pando.core.Fixture.preVoted;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** How the core counts the ticks that were withheld while a member was quiescent. */
class WokeTest {
    private static final int TIMEOUT = OPTIONS.electionTicks();
    private static final long LONG = 1_000_000;

    @Test
    void quiescenceCountsOnceInReplicatedTime() {
        Member leader = Member.leading(A, B, C);
        leader.tick(1);
        leader.drain();
        long beforeMs = leader.core.replicatedTimeMs();

        leader.core.setClock(LONG * OPTIONS.tickMs() * 1_000_000);
        leader.core.step(new Event.Woke(LONG, Map.of(B, 0, C, 0)));

        assertThat(leader.core.replicatedTimeMs()).isEqualTo(beforeMs + LONG * OPTIONS.tickMs());
        leader.assertNoReady();
    }

    @Test
    void aLeaderCountsTheSilenceOnlyOfFollowersThatWereNotKnownToBeAlive() {
        Member leader = Member.leading(A, B, C);

        leader.core.step(new Event.Woke(LONG, Map.of(B, 1)));
        leader.tick(1);

        assertThat(leader.core.followers()).map(FollowerStatus::silentTicks).containsExactly(2, (int) LONG + 1);
        assertThat(leader.core.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aLeaderStepsDownAnElectionTimeoutAfterItsQuorumWasLastAlive() {
        Member leader = Member.leading(A, B, C);

        leader.core.step(new Event.Woke(LONG, Map.of(B, TIMEOUT - 3)));

        assertThat(leader.tickUntilTimeout()).isEqualTo(3);
    }

    @Test
    void liveHostsConfirmNoRead() {
        Member leader = Member.leading(A, B, C);
        leader.core.step(new Event.Read(7));
        leader.drain();

        leader.core.step(new Event.Woke(LONG, Map.of(B, 0, C, 0)));

        leader.assertNoReady();
    }

    @Test
    void aFollowerCountsFromWhenItsLeaderWasLastAlive() {
        int withoutQuiescence = Member.following(A, B, C).tickUntilTimeout();
        Member follower = Member.following(A, B, C);

        follower.core.step(new Event.Woke(LONG, Map.of(B, 7)));

        assertThat(follower.tickUntilTimeout()).isEqualTo(withoutQuiescence - 7);
    }

    @Test
    void aFollowerNeverCountsMoreTicksThanHaveElapsed() {
        Member follower = Member.following(A, B, C);

        follower.core.step(new Event.Woke(TIMEOUT - 1, Map.of(B, 5 * TIMEOUT)));
        follower.core.step(new Event.SuspectedDown(B));
        follower.receive(preVote(C, A, 3, 1, 1));

        assertThat(follower.drain().messages()).containsExactly(preVoted(A, C, 2, false));
    }

    @Test
    void aLeaseExpiresDuringQuiescenceAlthoughTheLeaderIsAlive() {
        Member follower = Member.following(A, B, C);
        follower.core.step(new Event.Woke(TIMEOUT, Map.of(B, 0)));
        assertThat(follower.core.canCommit()).isTrue();

        follower.core.step(new Event.SuspectedDown(B));
        follower.receive(preVote(C, A, 3, 1, 1));

        assertThat(follower.drain().messages()).containsExactly(preVoted(A, C, 3, true));
    }
}
