package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.OPTIONS;
import static dev.pando.core.Fixture.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message.AppendRequest;
import dev.pando.core.message.Message.AppendResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What data in transit on a slow link does and does not prove. */
class InTransitTest {
    private static final int LONG = 3 * OPTIONS.electionTicks();

    private static void tickInTransit(Member member, MemberId other, int ticks) {
        for (int i = 0; i < ticks; i++) {
            member.core.step(new Event.InTransit(other));
            member.tick(1);
        }
    }

    private static List<Long> entriesSentToB(Member leader) {
        return leader.drain().messages().stream()
                .filter(message -> message.to().equals(B))
                .flatMap(message -> ((AppendRequest) message).entries().stream())
                .map(LogEntry::index)
                .toList();
    }

    @Test
    void aFollowerCountsItsLeadersDataAsContactAndResponds() {
        Member follower = Member.following(A, B, C);

        tickInTransit(follower, B, LONG);

        assertThat(follower.core.role()).isEqualTo(Role.FOLLOWER);
        assertThat(follower.drain().messages())
                .singleElement()
                .isInstanceOfSatisfying(AppendResponse.class, response -> {
                    assertThat(response.to()).isEqualTo(B);
                    assertThat(response.index()).isEqualTo(follower.core.durableIndex());
                    assertThat(response.round()).isZero();
                });
    }

    @Test
    void anotherMembersDataDoesNotDelayAnElection() {
        Member follower = Member.following(A, B, C);

        tickInTransit(follower, C, LONG);

        assertThat(follower.core.role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void dataInTransitKeepsALeaderButConfirmsNoCommitOrRead() {
        Member leader = Member.leading(A, B, C);
        long committed = leader.core.commitIndex();
        leader.propose("x");
        leader.core.step(new Event.Read(7));
        leader.drain();
        leader.persisted();

        tickInTransit(leader, B, LONG);

        assertThat(leader.core.role()).isEqualTo(Role.LEADER);
        assertThat(leader.core.commitIndex()).isEqualTo(committed);
        assertThat(leader.drain().outcomes()).isEmpty();
    }

    @Test
    void rejectedEntriesAreSentAgainOnlyWhenTheLinkIsIdle() {
        Member leader = leaderWithARejectionInTransit();

        tickInTransit(leader, B, LONG);
        leader.receive(Fixture.appended(B, A, 2, 2));
        assertThat(entriesSentToB(leader)).isEmpty();

        leader.tick(OPTIONS.transitTicks());
        assertThat(entriesSentToB(leader)).containsExactly(3L, 4L);
    }

    @Test
    void aBrokenConnectionHoldsNoEarlierCopies() {
        Member leader = leaderWithARejectionInTransit();

        leader.core.step(new Event.Unreachable(B));
        leader.receive(Fixture.appended(B, A, 2, 2));

        assertThat(entriesSentToB(leader)).containsExactly(3L, 4L);
    }

    private static Member leaderWithARejectionInTransit() {
        Member leader = Member.leading(A, B, C);
        leader.propose("x", "y");
        leader.drain();
        leader.core.step(new Event.InTransit(B));
        leader.receive(rejected(B, A, 2, 4, 2, 2));
        assertThat(entriesSentToB(leader)).isEmpty();
        return leader;
    }
}
