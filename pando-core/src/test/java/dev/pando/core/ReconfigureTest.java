package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.D;
import static dev.pando.core.Fixture.E;
import static dev.pando.core.Fixture.OPTIONS;
import static dev.pando.core.Fixture.append;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.config;
import static dev.pando.core.Fixture.joint;
import static dev.pando.core.Fixture.persist;
import static dev.pando.core.Fixture.ready;
import static dev.pando.core.Fixture.rejected;
import static dev.pando.core.Fixture.server;
import static dev.pando.core.Fixture.vote;
import static dev.pando.core.Fixture.voted;
import static dev.pando.core.Fixture.voters;
import static dev.pando.core.Fixture.withLearner;
import static dev.pando.core.Fixture.withReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of several members in one request, read replicas, and changes that would cost the quorum. */
@Tag("extended")
class ReconfigureTest {

    @Nested
    class SeveralChanges {
        @Test
        void areOneEntryIfAtMostOneVoterChanges() {
            Member member = Member.leading(A, B, C);
            Configuration after = withReplicas(withLearner(voters(A, B), D), E);
            member.reconfigure(
                    new Change.AddLearner(server(D)), new Change.AddReplica(server(E)), new Change.Remove(C));
            member.assertReady(ready(2).persist(persist(null, 2, config(3, 2, after)))
                    .send(
                            append(A, B, 2, 2, 2, 2, config(3, 2, after)),
                            append(A, C, 2, 2, 2, 2, config(3, 2, after)),
                            append(A, D, 2, 2, 2, 2, config(3, 2, after)),
                            append(A, E, 2, 2, 2, 2, config(3, 2, after)))
                    .outcomes(new Outcome.Reconfiguring(1, 3, 2, false)));
        }

        @Test
        void areJointIfTwoVotersChange() {
            assertJoint(voters(A, B, C), voters(A), new Change.Remove(B), new Change.Remove(C));
            assertJoint(withReplicas(voters(A, B), C), voters(A, C), new Change.Remove(B), new Change.Promote(C));
            assertJoint(
                    withReplicas(voters(A, B, C), D),
                    withReplicas(withLearner(voters(A, D), E), B),
                    new Change.Promote(D),
                    new Change.Demote(B),
                    new Change.Remove(C),
                    new Change.AddLearner(server(E)));
        }

        private void assertJoint(Configuration before, Configuration after, Change... changes) {
            Member member = acknowledgedByAll(Member.leading(before));
            member.reconfigure(changes);
            assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(3, joint(before, after)));
            assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(1, 3, 2, true));
        }

        @Test
        void areAppliedInOrder() {
            Member member = Member.leading(A, B, C);
            Server successor = new Server(D, server(C).address());
            String detail =
                    "The address host-c:1 belongs to member 00000000. If that member is permanently lost, join as"
                            + " its replacement.";
            assertRejected(member, Reason.IMPOSSIBLE, detail, new Change.AddLearner(successor), new Change.Remove(C));
            member.reconfigure(new Change.Remove(C), new Change.AddLearner(successor));
            assertThat(member.core.configuration())
                    .isEqualTo(new ConfigurationAt(3, voters(A, B).withLearner(successor)));
        }

        @Test
        void areAppliedAtomically() {
            Member member = Member.leading(A, B, C);
            assertRejected(
                    member,
                    Reason.IMPOSSIBLE,
                    "There is no member 00000000.",
                    new Change.Remove(C),
                    new Change.Promote(E));
            assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(1, voters(A, B, C)));
        }

        @Test
        void areRejectedIfTheyNameAMemberTwice() {
            Member member = Member.leading(A, B, C);
            for (Change second : List.of(
                    new Change.Remove(D),
                    new Change.Promote(D),
                    new Change.Demote(D),
                    new Change.AddReplica(server(D)),
                    new Change.AddLearner(server(D)))) {
                assertRejected(
                        member,
                        Reason.IMPOSSIBLE,
                        "Member 00000000 appears in more than one change.",
                        new Change.AddLearner(server(D)),
                        second);
            }
        }

        @Test
        void areRejectedIfTwoServersShareAnAddress() {
            Member member = Member.leading(A, B, C);
            assertRejected(
                    member,
                    Reason.IMPOSSIBLE,
                    "The address host-d:1 belongs to member 00000000. If that member is permanently lost,"
                            + " join as its replacement.",
                    new Change.AddLearner(server(D)),
                    new Change.AddReplica(new Server(E, server(D).address())));
        }

        @Test
        void areRejectedIfTheyReuseTheAddressOfAnOutgoingVoter() {
            Member member = Member.leading(A, B, C);
            assertRejected(
                    member,
                    Reason.IMPOSSIBLE,
                    "The address host-c:1 belongs to a voter until the change is complete; add another member there"
                            + " afterwards.",
                    new Change.Remove(B),
                    new Change.Remove(C),
                    new Change.AddLearner(new Server(D, server(C).address())));
        }

        @Test
        void areRejectedIfTheyAddOrPromoteARemovedMember() {
            Member member = Member.leading(A, B, C);
            member.reconfigure(new Change.Remove(C));
            member.drain();
            member.persisted();
            member.receive(appended(B, A, 2, 3));
            member.drain();
            for (Change change : List.of(
                    new Change.AddLearner(server(C)), new Change.AddReplica(server(C)), new Change.Promote(C))) {
                assertRejected(
                        member,
                        Reason.IMPOSSIBLE,
                        "Member 00000000 was removed from this cluster. Member ids cannot be reused: join"
                                + " as a new member, with an empty data directory.",
                        new Change.Demote(B),
                        change);
            }
            member.reconfigure(new Change.Remove(C));
            member.assertReady(ready(3).outcomes(new Outcome.Reconfiguring(1, 3, 2, false)));
        }

        @Test
        void areRejectedIfNoVoterRemains() {
            Member member = Member.leading(A, B);
            String detail = "The last voter can't be removed or demoted to a replica.";
            assertRejected(member, Reason.IMPOSSIBLE, detail, new Change.Remove(A), new Change.Remove(B));
            assertRejected(member, Reason.IMPOSSIBLE, detail, new Change.Demote(A), new Change.Remove(B));
            assertRejected(
                    Member.leading(A),
                    Reason.IMPOSSIBLE,
                    detail,
                    new Change.Demote(A),
                    new Change.AddLearner(server(B)));
        }

        @Test
        void areRejectedIfEmpty() {
            assertRejected(Member.leading(A, B), Reason.IMPOSSIBLE, "There is nothing to change.");
        }

        @Test
        void areANoOpIfAllAreAlreadyInEffect() {
            Member member = Member.leading(withReplicas(voters(A, B), C));
            member.reconfigure(new Change.AddReplica(server(C)), new Change.Promote(B), new Change.Remove(D));
            member.assertReady(ready(2).outcomes(new Outcome.Reconfiguring(1, 1, 1, false)));
        }

        @Test
        void returnTheJointEntryWhenRetried() {
            Member member = Member.leading(A, B, C);
            member.reconfigure(new Change.Remove(B), new Change.Remove(C));
            member.drain();
            member.reconfigure(new Change.Remove(C));
            member.assertReady(ready(2).outcomes(new Outcome.Reconfiguring(1, 3, 2, true)));
            member.reconfigure(new Change.Promote(C)); // C is still a voter of C_old
            member.assertReady(ready(2).outcomes(new Outcome.Refused(
                    1,
                    Reason.CHANGE_PENDING,
                    A,
                    "Another membership change is in progress: the configuration at index 3 is not "
                            + "committed yet.")));
        }

        @Test
        void areRejectedIfBasedOnAnotherConfiguration() {
            Member member = Member.leading(A, B, C);
            List<Change> changes = List.of(new Change.Remove(B), new Change.Remove(C));
            member.core.step(new Event.Reconfigure(1, new Reconfiguration(2, changes, true)));
            member.assertReady(ready(2).outcomes(new Outcome.Refused(
                    1,
                    Reason.STALE_CONFIGURATION,
                    A,
                    "The current configuration is at index 1, but the change was based on index 2.")));
            member.core.step(new Event.Reconfigure(1, new Reconfiguration(1, changes, false)));
            assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(1, 3, 2, true));
        }

        @Test
        void succeedDespiteAStaleBaseIfAlreadyInEffect() {
            Member member = Member.leading(A, B, C);
            member.core.step(new Event.Reconfigure(
                    1, Reconfiguration.of(new Change.Remove(B)).ifCurrentIs(1)));
            assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(1, 3, 2, false));
            member.persisted();
            member.receive(appended(C, A, 2, 3));
            member.drain();
            member.core.step(new Event.Reconfigure(
                    2, Reconfiguration.of(new Change.Remove(B)).ifCurrentIs(1)));
            assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(2, 3, 2, false));
        }

        @Test
        void promoteOnlyMembersThatHaveTheCurrentConfiguration() {
            Member member = Member.leading(withReplicas(voters(A, B), C));
            Change[] swap = {new Change.Remove(B), new Change.Promote(C)};
            assertRejected(member, Reason.NOT_READY, "Member 00000000 has not caught up yet.", swap);
            member.receive(rejected(C, A, 2, 1, 0, 0));
            member.drain();
            assertRejected(member, Reason.NOT_READY, "Member 00000000 has not caught up yet.", swap);
            member.receive(appended(C, A, 2, 1));
            member.drain();
            member.reconfigure(swap);
            assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(1, 3, 2, true));
        }
    }

    @Nested
    class ReadReplicas {
        @Test
        void receiveTheLogButDoNotCountTowardsCommitment() {
            Member member = Member.leading(A, B, C);
            member.reconfigure(new Change.AddReplica(server(D)));
            Configuration after = withReplicas(voters(A, B, C), D);
            member.assertReady(ready(2).persist(persist(null, 2, config(3, 2, after)))
                    .send(
                            append(A, B, 2, 2, 2, 2, config(3, 2, after)),
                            append(A, C, 2, 2, 2, 2, config(3, 2, after)),
                            append(A, D, 2, 2, 2, 2, config(3, 2, after)))
                    .outcomes(new Outcome.Reconfiguring(1, 3, 2, false)));
            member.persisted();
            member.receive(appended(D, A, 2, 3));
            assertThat(member.core.commitIndex()).isEqualTo(2);
        }

        @Test
        void areNotPromotedByTheLeaderItself() {
            Member member = Member.leading(withReplicas(voters(A), B));
            member.receive(appended(B, A, 2, 2));
            member.tick(2);
            member.receive(appended(B, A, 2, 2));
            assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(1, withReplicas(voters(A), B)));
        }

        @Test
        void becomeVotersOnExplicitPromotion() {
            Member member = acknowledgedByAll(Member.leading(withReplicas(voters(A), B)));
            member.reconfigure(new Change.Promote(B));
            assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(3, voters(A, B)));
        }

        @Test
        void resultFromDemotingVotersAndLearners() {
            Member member = Member.leading(withLearner(voters(A, B, C), D));
            member.reconfigure(new Change.Demote(C), new Change.Demote(D));
            assertThat(member.core.configuration()).isEqualTo(new ConfigurationAt(3, withReplicas(voters(A, B), C, D)));
            assertThat(member.drain().outcomes()).containsExactly(new Outcome.Reconfiguring(1, 3, 2, false));
            member.reconfigure(new Change.Demote(C));
            member.assertReady(ready(2).outcomes(new Outcome.Reconfiguring(1, 3, 2, false)));
        }

        @Test
        void cannotResultFromDemotingAnUnknownMember() {
            Member member = Member.leading(A, B);
            assertRejected(member, Reason.IMPOSSIBLE, "There is no member 00000000.", new Change.Demote(C));
        }

        @Test
        void doNotReplaceAnExistingMemberWhenAdded() {
            Member member = Member.leading(withLearner(voters(A, B, C), D));
            member.reconfigure(new Change.AddReplica(server(B)));
            member.assertReady(ready(2).outcomes(new Outcome.Reconfiguring(1, 1, 1, false)));
            member.reconfigure(new Change.AddReplica(server(D)));
            member.assertReady(ready(2).outcomes(new Outcome.Reconfiguring(1, 1, 1, false)));
            assertRejected(
                    member,
                    Reason.IMPOSSIBLE,
                    "Member 00000000 is already in the cluster, as a voter at host-b:1.",
                    new Change.AddReplica(new Server(B, "elsewhere:1")));
        }

        /** A joiner retries its request periodically. A retry must not undo a later demotion. */
        @Test
        void remainReplicasWhenTheirJoinIsRetried() {
            Member member = Member.leading(withReplicas(voters(A), B));
            member.reconfigure(new Change.AddLearner(server(B)));
            member.assertReady(ready(2).outcomes(new Outcome.Reconfiguring(1, 1, 1, false)));
        }

        @Test
        void doNotCampaign() {
            Member member = Member.withLog(D, withReplicas(voters(A, B, C), D), 1);
            assertThat(member.core.role()).isEqualTo(Role.LEARNER);
            member.tick(200);
            assertThat(member.core.role()).isEqualTo(Role.LEARNER);
            assertThat(member.drain().messages()).isNotEmpty().allMatch(Message.Inquiry.class::isInstance);
        }

        @Test
        void grantVoteRequests() {
            Member member = Member.withLog(D, withReplicas(voters(A, B, C), D), 1);
            member.receive(vote(A, D, 2, 1, 1));
            member.assertReady(
                    ready(0).persist(persist(new HardState(2, A), 0)).sendAfterPersist(voted(D, A, 2, true)));
        }

        @Test
        void campaignUntilTheirDemotionIsCommitted() {
            Configuration after = withReplicas(voters(B), A);
            Member member = Member.of(A, new HardState(2, null), 1, config(1, 1, voters(A, B)), config(2, 2, after));
            member.elect();
            member.persisted();
            assertThat(member.core.commitIndex()).isEqualTo(1);
            member.receive(appended(B, A, 3, 3));
            assertThat(member.core.commitIndex()).isEqualTo(3);
            assertThat(member.core.role()).isEqualTo(Role.LEARNER);
        }
    }

    @Nested
    class UnresponsiveMembers {
        private static final String C_AND_D =
                "The change would leave too few responsive voters for a quorum. Not responding: member 00000000 "
                        + "at"
                        + " host-c:1, member 00000000 at host-d:1. Start enough of them, first remove those that "
                        + "are permanently lost, or force the change.";

        @Test
        void blockAChangeWhoseQuorumWouldNeedThem() {
            Member member = withOnlyResponsive(Member.leading(A, B, C), B);
            assertRejected(
                    member,
                    Reason.WOULD_LOSE_QUORUM,
                    "The change would leave too few responsive voters for a quorum. Not responding: "
                            + "member 00000000 at host-c:1. Start enough of them, first remove those that are "
                            + "permanently lost, or force the change.",
                    new Change.Remove(B));
        }

        @Test
        void areNamedInTheRejection() {
            Member member = withOnlyResponsive(Member.leading(A, B, C, D, E), B, E);
            assertRejected(member, Reason.WOULD_LOSE_QUORUM, C_AND_D, new Change.Remove(E));
            assertRejected(member, Reason.WOULD_LOSE_QUORUM, C_AND_D, new Change.Demote(A));
        }

        @Test
        void canBeRemovedWhileTheOthersAreAQuorum() {
            Member member = withOnlyResponsive(Member.leading(A, B, C), B);
            member.reconfigure(new Change.Remove(C));
            assertThat(member.core.configuration().configuration()).isEqualTo(voters(A, B));
        }

        @Test
        void canBeRemovedTogetherWithAnother() {
            Member member = withOnlyResponsive(Member.leading(A, B, C, D, E), B, E);
            member.reconfigure(new Change.Remove(C), new Change.Remove(E));
            assertThat(member.core.configuration().configuration()) // two of A, B and D respond, and three of the five
                    .isEqualTo(joint(voters(A, B, C, D, E), voters(A, B, D)));
        }

        @Test
        void blockAJointChangeWhoseQuorumWouldNeedThem() {
            Member member = withOnlyResponsive(Member.leading(A, B, C, D, E), B, E);
            assertRejected(member, Reason.WOULD_LOSE_QUORUM, C_AND_D, new Change.Remove(B), new Change.Remove(E));
        }

        @Test
        void doNotBlockAForcedRemoval() {
            Member member = withOnlyResponsive(Member.leading(A, B, C), B);
            member.reconfigureByForce(new Change.Remove(B));
            assertThat(member.core.configuration().configuration()).isEqualTo(voters(A, C));
        }

        @Test
        void delayARemovalJustAfterAnElection() {
            Member member = Member.of(A, new HardState(1, null), 1, config(1, 1, voters(A, B, C)));
            member.elect();
            member.persisted();
            member.receive(appended(B, A, 2, 2));
            member.drain();
            assertRejected(
                    member,
                    Reason.NOT_READY,
                    "The leader has not yet received a response from member 00000000 at host-c:1.",
                    new Change.Remove(B));
            member.receive(appended(C, A, 2, 2));
            member.drain();
            member.reconfigure(new Change.Remove(B));
            assertThat(member.core.configuration().configuration()).isEqualTo(voters(A, C));
        }

        @Test
        void doNotBlockAChangeThatKeepsTheVoters() {
            Member member = Member.of(A, new HardState(1, null), 1, config(1, 1, voters(A, B, C)));
            member.elect();
            member.persisted();
            member.receive(appended(B, A, 2, 2));
            for (int i = 0; i < OPTIONS.electionTicks() - 1; i++) {
                member.tick(1);
            }
            member.drain();
            member.reconfigure(new Change.AddReplica(server(D)));
            assertThat(member.core.configuration().configuration()).isEqualTo(withReplicas(voters(A, B, C), D));
        }

        @Test
        void cannotBePromotedEvenByForce() {
            Member member = withOnlyResponsive(acknowledgedByAll(Member.leading(withReplicas(voters(A, B), C))), B);
            member.reconfigureByForce(new Change.Promote(C));
            member.assertReady(ready(2).outcomes(new Outcome.Refused(
                    1,
                    Reason.WOULD_LOSE_QUORUM,
                    A,
                    "A member must be reachable to become a voter, but member 00000000 at host-c:1 is not"
                            + " responding. Start it or remove it.")));
        }
    }

    private static void assertRejected(Member member, Reason reason, String detail, Change... changes) {
        long commitIndex = member.core.commitIndex();
        member.reconfigure(changes);
        member.assertReady(ready(commitIndex).outcomes(new Outcome.Refused(1, reason, A, detail)));
    }

    /** Lets every follower acknowledge the leader's whole log. */
    private static Member acknowledgedByAll(Member member) {
        for (FollowerStatus follower : member.core.followers()) {
            member.receive(appended(follower.member(), A, 2, member.core.lastIndex()));
        }
        member.drain();
        return member;
    }

    /** Lets an election timeout pass in which only the given followers respond. */
    private static Member withOnlyResponsive(Member member, MemberId... responsive) {
        for (int i = 0; i < OPTIONS.electionTicks(); i++) {
            member.tick(1);
            for (MemberId one : responsive) {
                member.receive(appended(one, A, 2, 2));
            }
        }
        member.drain();
        return member;
    }
}
