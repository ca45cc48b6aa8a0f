package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.D;
import static dev.pando.core.Fixture.E;
import static dev.pando.core.Fixture.OPTIONS;
import static dev.pando.core.Fixture.append;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.preVote;
import static dev.pando.core.Fixture.preVoted;
import static dev.pando.core.Fixture.ready;
import static dev.pando.core.Fixture.vote;
import static dev.pando.core.Fixture.voted;
import static dev.pando.core.Fixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message.AppendRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How followers replace a lost leader. The election timeout is 10 ticks, and the heartbeat interval 2. */
final class SuccessionTest {
    private static final int ELECTION_TICKS = OPTIONS.electionTicks();

    /** Returns a follower in term 2 that is in contact with its leader, and whose last lease has expired. */
    private static Member follower(MemberId self, MemberId leader, MemberId... others) {
        Member member = Member.following(self, leader, others);
        stayInContact(member, leader, ELECTION_TICKS);
        return member;
    }

    private static void stayInContact(Member member, MemberId leader, int ticks) {
        for (int i = 0; i < ticks; i++) {
            member.tick(1);
            member.receive(new AppendRequest(leader, member.core.self(), 2, 1, 1, List.of(), 0, 0, true));
        }
        member.drain();
    }

    private static void suspect(Member member, MemberId suspected) {
        member.core.step(new Event.SuspectedDown(suspected));
    }

    @Test
    void turnsFollowTheIdsAfterTheLeader() {
        assertThat(Stream.of(D, E, A, B)
                        .map(self -> Member.following(self, C, others(self)).tickUntilTimeout()))
                .containsExactly(11, 13, 15, 17);
    }

    private static MemberId[] others(MemberId self) {
        return Stream.of(A, B, D, E).filter(id -> !id.equals(self)).toArray(MemberId[]::new);
    }

    @Test
    void theFirstInTurnStartsAPreVoteAtOnceAndTheSecondWaits() {
        Member first = follower(B, A, C);
        suspect(first, A);
        first.assertReady(ready(0).send(preVote(B, A, 3, 1, 1), preVote(B, C, 3, 1, 1)));
        assertThat(first.core.term()).isEqualTo(2);

        Member second = follower(C, A, B);
        suspect(second, A);
        second.assertNoReady();
        assertThat(second.tickUntilTimeout()).isEqualTo(2);
    }

    @Test
    void suspectingAnotherFollowerChangesNothing() {
        Member member = follower(B, A, C);
        RaftCore before = member.core.copy();
        suspect(member, C);
        assertThat(member.core).isEqualTo(before);
    }

    @Test
    void aFollowerInContactRejectsThePreVoteAndGrantsItOnceItSuspectsTheLeaderToo() {
        Member member = follower(C, A, B);
        member.receive(preVote(B, C, 3, 1, 1));
        member.assertReady(ready(0).send(preVoted(C, B, 2, false)));
        stayInContact(member, A, 1);

        suspect(member, A);
        member.assertReady(ready(0).send(preVoted(C, B, 3, true)));
        assertThat(member.tickUntilTimeout()).as("it has given up its turn").isGreaterThan(ELECTION_TICKS);
    }

    @Test
    void anOldPreVoteIsNotAnsweredAgain() {
        Member member = follower(C, A, B);
        member.receive(preVote(B, C, 3, 1, 1));
        stayInContact(member, A, 5);
        suspect(member, A);
        member.assertNoReady();
    }

    @Test
    void aPreVoteInTurnOutlastsRejections() {
        Member member = follower(B, A, C, D, E);
        suspect(member, A);
        member.receive(preVoted(C, B, 2, false), preVoted(D, B, 2, false), preVoted(E, B, 2, false));
        member.receive(preVoted(C, B, 3, true), preVoted(D, B, 3, true));
        assertThat(member.core.role()).isEqualTo(Role.CANDIDATE);
    }

    @Test
    void contactEndsASuspicion() {
        Member member = follower(C, A, B);
        suspect(member, A);
        stayInContact(member, A, 1);
        member.receive(vote(B, C, 3, 1, 1));
        member.assertReady(ready(0).send(voted(C, B, 2, false)));
    }

    @Test
    void aNewerLogSkipsAheadOnlyIfTheCandidateCannotWinWithoutIt() {
        Member ofThree = follower(C, A, B);
        suspect(ofThree, A);
        ofThree.receive(preVote(B, C, 3, 0, 0));
        ofThree.assertReady(ready(0).send(preVoted(C, B, 2, false), preVote(C, A, 3, 1, 1), preVote(C, B, 3, 1, 1)));

        Member ofFive = follower(C, A, B, D, E);
        suspect(ofFive, A);
        ofFive.receive(preVote(B, C, 3, 0, 0));
        ofFive.assertReady(ready(0).send(preVoted(C, B, 2, false)));
    }

    @Test
    void aMemberInTurnRetriesItsPreVoteWhenItRejectsAnOlderLog() {
        Member member = follower(B, A, C);
        suspect(member, A);
        member.drain();
        member.receive(preVote(C, B, 3, 0, 0));
        member.assertReady(ready(0).send(preVoted(B, C, 2, false), preVote(B, C, 3, 1, 1)));
    }

    @Test
    void ofTwoMembersInTurnExactlyOneGivesUp() {
        Member first = follower(B, A, C);
        Member second = follower(C, A, B);
        first.tickUntilTimeout();
        second.tickUntilTimeout();
        first.receive(preVote(C, B, 3, 1, 1));
        second.receive(preVote(B, C, 3, 1, 1));
        assertThat(List.of(first.core.role(), second.core.role())).containsExactly(Role.PRE_CANDIDATE, Role.FOLLOWER);

        first.receive(preVote(C, B, 3, 2, 2));
        assertThat(first.core.role()).as("a newer log goes first").isEqualTo(Role.FOLLOWER);
    }

    @Test
    void aFollowerWaitsOutALeaseWithoutVotingOrCampaigning() {
        Member member = follower(B, A, C);
        member.receive(append(A, B, 2, 1, 1, 0));
        stayInContact(member, A, 4);
        suspect(member, A);
        member.tick(ELECTION_TICKS - 5);
        member.receive(vote(C, B, 3, 1, 1));
        member.assertReady(ready(0).send(voted(B, C, 2, false)));
        assertThat(member.tickUntilTimeout()).isEqualTo(2);
    }

    @Test
    void aMemberThatHasJustStartedAssumesALease() {
        Member member = Member.started(B, new HardState(2, null), 0, Fixture.config(1, 1, voters(A, B, C)));
        stayInContact(member, A, 1);
        suspect(member, A);
        assertThat(member.tickUntilTimeout()).isEqualTo(ELECTION_TICKS);
    }

    @Test
    void requestsAreLeaseFreeExceptWhileALeaseRoundIsUnconfirmed() {
        Member leader = Member.leading(voters(A, B, C, D, E).atLevel(2));
        leader.core.step(new Event.Read(1, false));
        assertThat(leaseFreeFlags(leader)).containsOnly(true);

        leader.core.step(new Event.Read(2, true));
        assertThat(leaseFreeFlags(leader)).containsOnly(false);
        leader.receive(appended(B, A, 2, 2, 2), appended(C, A, 2, 2, 1));
        leader.core.step(new Event.Read(3, false));
        assertThat(leaseFreeFlags(leader))
                .as("a response to a later round confirms it too")
                .containsOnly(false);

        leader.receive(appended(C, A, 2, 2, 3));
        leader.tick(OPTIONS.heartbeatTicks());
        assertThat(leaseFreeFlags(leader)).containsOnly(true);
    }

    @Test
    void noRequestIsLeaseFreeAtLevelOne() {
        Member leader = Member.leading(A, B, C);
        leader.core.step(new Event.Read(1, false));
        assertThat(leaseFreeFlags(leader)).containsOnly(false);
    }

    private static List<Boolean> leaseFreeFlags(Member leader) {
        return leader.drain().messages().stream()
                .map(message -> ((AppendRequest) message).leaseFree())
                .toList();
    }
}
