package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.D;
import static dev.pando.core.Fixture.E;
import static dev.pando.core.Fixture.append;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.data;
import static dev.pando.core.Fixture.point;
import static dev.pando.core.Fixture.ready;
import static dev.pando.core.Fixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.core.message.Message.AppendResponse;
import dev.pando.core.message.Message.Synced;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Commits and reads in one round trip, where the leader and one follower are a quorum. */
final class AnnouncementsTest {
    /** Appends an entry that a member awaits, syncs it on the leader, and returns the announcements. */
    private static List<Message> appendFor(Member leader, MemberId awaiting) {
        leader.propose("entry");
        leader.core.step(new Event.Awaited(awaiting, leader.core.lastIndex()));
        assertThat(syncedIn(leader.drain())).isEmpty();
        leader.persisted();
        return syncedIn(leader.drain());
    }

    private static List<Message> syncedIn(Ready ready) {
        return ready.messages().stream().filter(Synced.class::isInstance).toList();
    }

    /** Returns the leader A, which has announced the uncommitted entry 3 to B. */
    private static Member announcingToB() {
        Member leader = Member.leading(A, B, C);
        appendFor(leader, B);
        return leader;
    }

    @Test
    void leaderAnnouncesOnceToTheAwaitingFollowerAfterItsOwnSync() {
        Member leader = Member.leading(A, B, C);
        assertThat(appendFor(leader, B)).containsExactly(new Synced(A, B, 2, 3, 0));
        assertThat(leader.core.commitIndex()).isEqualTo(2);
        assertThat(leader.core.possiblyCommittedIndex()).isEqualTo(3);
        leader.assertNoReady();
    }

    @Test
    void entryThatNoFollowerAwaitsIsNotAnnounced() {
        Member leader = announcingToB();
        leader.propose("entry");
        leader.drain();
        leader.persisted();
        leader.assertNoReady();
    }

    @Test
    void followerThatIsNoQuorumWithTheLeaderGetsNoAnnouncementAndConfirmsNoRead() {
        Member ofFive = Member.leading(A, B, C, D, E);
        assertThat(appendFor(ofFive, B)).isEmpty();
        assertThat(ofFive.core.isConfirmedBy(B, 2)).isFalse();

        Member withReplica = Member.leading(Fixture.withReplicas(voters(A, B, C), D));
        withReplica.receive(appended(D, A, 2, 2));
        assertThat(appendFor(withReplica, D)).isEmpty();
        assertThat(withReplica.core.isConfirmedBy(D, 2)).isFalse();
    }

    @Test
    void inJointConsensusThePairMustBeAMajorityOfBothHalves() {
        Member leader = Member.leading(Fixture.withReplicas(voters(A, B, C), D));
        leader.receive(appended(D, A, 2, 2));
        leader.reconfigure(new Change.Promote(D), new Change.Remove(C));
        leader.drain();
        assertThat(leader.core.configuration().configuration().isJoint()).isTrue();
        List.of(C, D).forEach(id -> leader.core.step(new Event.Awaited(id, 4)));
        assertThat(appendFor(leader, B)).containsExactly(new Synced(A, B, 2, 4, 0));
        assertThat(List.of(B, C, D))
                .filteredOn(id -> leader.core.isConfirmedBy(id, 2))
                .containsExactly(B);
    }

    @Test
    void followerThatHasLostAcknowledgedEntriesGetsNoAnnouncementAndConfirmsNoRead() {
        Member leader = Member.leading(A, B, C);
        leader.receive(Fixture.rejected(B, A, 2, 2, 1, 1));
        leader.drain();
        leader.receive(new AppendResponse(B, A, 2, false, 2, 1, 1, 1));
        assertThat(leader.drain().messages()).contains(new Message.Lacking(A, B, 2, 2));
        assertThat(appendFor(leader, B)).isEmpty();
        assertThat(leader.core.isConfirmedBy(B, 2)).isFalse();
    }

    @Test
    void reportOfAFollowerThatHasLostEntriesDoesNotEndTheWait() {
        Member leader = announcingToB();
        leader.core.step(new Event.ConfirmedRead(5));
        leader.receive(Fixture.rejected(B, A, 2, 2, 1, 1));
        leader.tick(1);
        leader.drain();
        leader.receive(new AppendResponse(B, A, 2, false, 2, 1, 1, 9));
        assertThat(leader.drain().messages()).contains(new Message.Lacking(A, B, 2, 2));

        leader.receive(new Synced(B, A, 2, 1, 9));

        assertThat(leader.drain().outcomes()).isEmpty();
    }

    @Test
    void entryBehindMuchDataIsNotAnnounced() {
        Member leader = Member.leading(A, B, C);
        leader.propose("x".repeat(100_000));

        assertThat(appendFor(leader, B)).isEmpty();
    }

    @Test
    void followerCommitsWhatIsOnBothDisks() {
        Member follower = Member.following(A, B, C);
        follower.receive(append(B, A, 2, 1, 1, 1, data(2, 2), data(3, 2)));
        follower.receive(new Synced(B, A, 2, 2, 0));
        assertThat(follower.drain().commitIndex()).isEqualTo(1);
        follower.persisted();
        follower.assertReady(ready(2).committed(data(2, 2)).send(appended(A, B, 2, 3)));
        follower.receive(new Synced(B, A, 2, 9, 0));
        follower.assertReady(ready(3).committed(data(3, 2)));
    }

    @Test
    void followerCommitsNoEntryOfAnEarlierTermByItself() {
        Member follower = Member.following(A, B, C);
        follower.receive(append(B, A, 2, 1, 1, 1, data(2, 1)), new Synced(B, A, 2, 3, 0));
        follower.drain();
        follower.persisted();
        assertThat(follower.drain().commitIndex()).isEqualTo(1);
    }

    @Test
    void announcementCountsOnlyInItsTerm() {
        Member follower = Member.following(A, B, C);
        follower.receive(new Synced(B, A, 2, 2, 0));
        follower.receive(append(B, A, 4, 1, 1, 1, data(2, 4)), new Synced(B, A, 2, 2, 0));
        follower.drain();
        follower.persisted();
        assertThat(follower.drain().commitIndex()).isEqualTo(1);
    }

    @Test
    void onlyARequestOfTheLeadersTermConfirmsIt() {
        Member leader = Member.leading(A, B, C);
        assertThat(List.of(0L, 1L, 2L, 3L))
                .filteredOn(term -> leader.core.isConfirmedBy(B, term))
                .containsExactly(2L);
        assertThat(leader.core.isConfirmedBy(E, 2)).isFalse();
    }

    @Test
    void confirmedReadNeedsNoMessage() {
        Member leader = Member.leading(A, B, C);
        leader.core.step(new Event.ConfirmedRead(5));
        leader.assertReady(ready(2).outcomes(new Outcome.ReadIndex(5, 2)));
    }

    @Test
    void confirmedReadIsRejectedUntilTheLeaderHasCommittedInItsTerm() {
        Member leader = Member.withLog(A, voters(A, B, C), 1);
        leader.elect();
        leader.core.step(new Event.ConfirmedRead(5));
        assertThat(leader.drain().outcomes())
                .containsExactly(new Outcome.Refused(
                        5, Reason.NOT_READY, A, "The new leader has not confirmed its commit index yet."));
    }

    @Test
    void everyReadWaitsForTheAnnouncedEntriesButNotForLaterOnes() {
        Member leader = announcingToB();
        leader.core.step(new Event.ConfirmedRead(5));
        leader.core.step(new Event.Read(6));
        leader.drain();
        leader.receive(appended(C, A, 2, 2, 1));
        assertThat(leader.drain().outcomes()).isEmpty();
        appendFor(leader, B);
        leader.receive(appended(C, A, 2, 3, 1));
        assertThat(leader.drain().outcomes()).containsExactly(new Outcome.ReadIndex(5, 3), new Outcome.ReadIndex(6, 3));
    }

    /** The follower may have committed the entry and restarted, after which it acknowledges only what a request covers. */
    @Test
    void acknowledgementOfLessDoesNotEndTheWait() {
        Member leader = announcingToB();
        leader.core.step(new Event.Read(5));
        leader.drain();
        leader.receive(appended(B, A, 2, 2, 1), appended(C, A, 2, 2, 1));
        assertThat(leader.drain().outcomes()).isEmpty();
    }

    @Test
    void readEndsIfTheFollowerReportsThatItHasNotSyncedTheAnnouncedEntry() {
        Member leader = announcingToB();
        leader.core.step(new Event.ConfirmedRead(5));
        leader.tick(1);
        leader.assertReady(ready(2).send(new Synced(A, B, 2, 3, 1)));
        leader.receive(new Synced(B, A, 2, 2, 1));
        leader.assertReady(ready(2).outcomes(new Outcome.ReadIndex(5, 2)));
    }

    @Test
    void reportFromBeforeTheReadOrOfTheAnnouncedEntryDoesNotEndTheWait() {
        Member leader = announcingToB();
        leader.core.step(new Event.ConfirmedRead(5));
        leader.tick(1);
        leader.core.step(new Event.ConfirmedRead(6));
        leader.receive(new Synced(B, A, 2, 2, 1));
        assertThat(leader.drain().outcomes()).containsExactly(new Outcome.ReadIndex(5, 2));
        leader.tick(1);
        leader.receive(new Synced(B, A, 1, 2, 7), new Synced(B, A, 2, 3, 2));
        assertThat(leader.drain().outcomes()).isEmpty();
    }

    @Test
    void followerReportsItsDurableIndexOrItsSnapshot() {
        Member follower = Member.following(A, B, C);
        follower.receive(append(B, A, 2, 1, 1, 1, data(2, 2)));
        follower.drain();
        follower.receive(new Synced(B, A, 2, 2, 4));
        follower.assertReady(ready(1).send(new Synced(A, B, 2, 1, 4)));
        follower.fetched(point(7, 2, voters(A, B, C)));
        follower.receive(new Synced(B, A, 2, 2, 5));
        assertThat(syncedIn(follower.drain())).containsExactly(new Synced(A, B, 2, 7, 5));
    }

    @Test
    void waitingReadsAreBounded() {
        Member leader = announcingToB();
        for (int id = 1; id <= 4097; id++) {
            leader.core.step(new Event.ConfirmedRead(id));
        }
        assertThat(leader.drain().outcomes())
                .containsExactly(new Outcome.Refused(
                        4097, Reason.NOT_READY, A, "Too many reads are waiting for the leader's followers."));
    }
}
