package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.D;
import static dev.pando.core.Fixture.E;
import static dev.pando.core.Fixture.append;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.config;
import static dev.pando.core.Fixture.data;
import static dev.pando.core.Fixture.point;
import static dev.pando.core.Fixture.server;
import static dev.pando.core.Fixture.voters;
import static dev.pando.core.Fixture.withLearner;
import static dev.pando.core.Fixture.withReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The cluster's protocol level, which the leader raises once every member supports the new level. */
class RaiseLevelTest {

    @Test
    void raiseAppendsAConfigurationThatChangesOnlyTheLevel() {
        Member member = Member.leading(A, B, C);
        raise(member, 2, B, C);
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(9, 3, 2, false));
        assertThat(member.core.configuration()).isEqualTo(at(3, 2, voters(A, B, C)));
    }

    @Test
    void raiseCanSkipLevels() {
        Member member = Member.leading(A);
        raise(member, 5);
        member.drain();
        assertThat(member.core.configuration()).isEqualTo(at(3, 5, voters(A)));
    }

    @Test
    void raiseNeedsSupportFromEveryVoterLearnerAndReplica() {
        Configuration all = withReplicas(withLearner(voters(A, B), C), D);
        for (MemberId outdated : Set.of(B, C, D)) {
            Member member = Member.leading(all);
            member.receive(appended(C, A, 2, 1), appended(D, A, 2, 1));
            member.drain();
            MemberId[] others =
                    Set.of(B, C, D).stream().filter(id -> !id.equals(outdated)).toArray(MemberId[]::new);
            assertRejected(
                    member,
                    Reason.UNREACHABLE,
                    "Member " + outdated.brief() + " has not recently confirmed that it supports protocol level 2.",
                    others);
        }
        Member member = Member.leading(all);
        member.receive(appended(C, A, 2, 1), appended(D, A, 2, 1));
        member.drain();
        raise(member, 2, B, C, D);
        assertThat(member.core.configuration().configuration()).isEqualTo(all.atLevel(2));
    }

    /** An unresponsive member may have been downgraded since it reported its level. */
    @Test
    void raiseIsRejectedWhileAMemberIsUnresponsive() {
        Member member = Member.leading(A, B, C);
        for (int i = 0; i < Fixture.OPTIONS.electionTicks(); i++) {
            member.tick(1);
            member.receive(appended(B, A, 2, 2));
        }
        member.drain();
        assertRejected(
                member,
                Reason.UNREACHABLE,
                "Member " + C.brief() + " has not recently confirmed that it supports protocol level 2.",
                B,
                C);
        member.receive(appended(C, A, 2, 2));
        raise(member, 2, B, C);
        assertThat(member.core.configuration().configuration().level()).isEqualTo(2);
    }

    /** A removed member receives entries until it learns of its removal, so it must be able to decode them. */
    @Test
    void raiseIsRejectedWhileARemovedMemberStillReceivesEntries() {
        Member member = Member.leading(A, B, C);
        member.receive(appended(B, A, 2, 2), appended(C, A, 2, 2));
        member.drain();
        member.reconfigure(new Change.Remove(C));
        member.drain();
        member.persisted();
        member.receive(appended(B, A, 2, 3));
        member.drain();
        assertThat(member.core.commitIndex()).isEqualTo(3);
        assertRejected(
                member,
                Reason.UNREACHABLE,
                "Member " + C.brief() + " has not recently confirmed that it supports protocol level 2.",
                B);
        for (int i = 0; i <= 2 * Fixture.OPTIONS.electionTicks(); i++) {
            member.tick(1);
            member.receive(appended(B, A, 2, 3));
        }
        member.drain();
        raise(member, 2, B);
        assertThat(member.core.configuration()).isEqualTo(at(4, 2, voters(A, B)));
    }

    @Test
    void raiseToTheCurrentOrALowerLevelIsANoOp() {
        Member member = Member.leading(A);
        raise(member, 3);
        member.drain();
        for (int level = 1; level <= 3; level++) {
            raise(member, level);
            assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(9, 3, 2, false));
            assertThat(member.core.configuration()).isEqualTo(at(3, 3, voters(A)));
        }
    }

    @Test
    void raiseNeedsACommitInTheLeadersTermAndNoPendingChange() {
        Member fresh = Member.withLog(A, voters(A, B, C), 1);
        fresh.elect();
        assertRejected(fresh, Reason.NOT_READY, "The leader has not committed an entry of its own term yet.", B, C);

        Member member = Member.leading(A, B, C);
        member.reconfigure(new Change.AddReplica(server(D)));
        member.drain();
        assertRejected(
                member,
                Reason.CHANGE_PENDING,
                "Another membership change is in progress: the configuration at index 3 is not committed yet.",
                B,
                C,
                D);
    }

    @Test
    void raiseIsRejectedDuringALeadershipTransfer() {
        Member member = Member.leading(A, B, C);
        member.core.step(new Event.Transfer(8, B));
        member.drain();
        assertRejected(member, Reason.TRANSFERRING, "A leadership transfer is in progress.", B, C);
    }

    @Test
    void followerRejectsARaise() {
        Member member = Member.following(B, A, C);
        member.core.step(new Event.RaiseLevel(9, 2, Set.of(A, C)));
        assertThat(member.drain().outcomes())
                .containsExactly(new Outcome.Refused(9, Reason.NOT_LEADER, A, "This member is not the leader."));
    }

    @Test
    void membershipChangeKeepsTheLevel() {
        Member member = Member.leading(A, B, C);
        raise(member, 2, B, C);
        member.drain();
        member.persisted();
        member.receive(appended(B, A, 2, 3), appended(C, A, 2, 3));
        member.drain();
        member.reconfigure(new Change.AddReplica(server(D)), new Change.AddReplica(server(E)));
        member.drain();
        assertThat(member.core.configuration()).isEqualTo(at(4, 2, withReplicas(voters(A, B, C), D, E)));
    }

    /** The level takes effect like any configuration (§4.1). */
    @Test
    void followerAdoptsTheLevelOnAppendAndRevertsOnTruncation() {
        Member member = Member.following(B, A, C);
        member.receive(append(A, B, 2, 1, 1, 0, config(2, 2, voters(A, B, C).atLevel(2)), data(3, 2)));
        member.drain();
        assertThat(member.core.configuration()).isEqualTo(at(2, 2, voters(A, B, C)));
        member.receive(append(C, B, 3, 1, 1, 0, data(2, 3)));
        member.drain();
        assertThat(member.core.configuration()).isEqualTo(at(1, 1, voters(A, B, C)));
    }

    @Test
    void followerAdoptsTheLevelOfASnapshot() {
        Member member = Member.following(B, A, C);
        member.fetched(point(9, 2, 7, voters(A, B, C).atLevel(2)));
        member.drain();
        assertThat(member.core.configuration()).isEqualTo(at(7, 2, voters(A, B, C)));
    }

    private static ConfigurationAt at(long index, int level, Configuration members) {
        return new ConfigurationAt(index, members.atLevel(level));
    }

    private static void raise(Member member, int level, MemberId... supportedBy) {
        member.core.step(new Event.RaiseLevel(9, level, Set.of(supportedBy)));
    }

    private static void assertRejected(Member member, Reason reason, String detail, MemberId... supportedBy) {
        ConfigurationAt before = member.core.configuration();
        raise(member, 2, supportedBy);
        assertThat(member.drain().outcomes()).containsExactly(new Outcome.Refused(9, reason, A, detail));
        assertThat(member.core.configuration()).isEqualTo(before);
    }
}
