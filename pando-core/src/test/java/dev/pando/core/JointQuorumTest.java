package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.D;
import static dev.pando.core.Fixture.E;
import static dev.pando.core.Fixture.OPTIONS;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.config;
import static dev.pando.core.Fixture.joint;
import static dev.pando.core.Fixture.preVoted;
import static dev.pando.core.Fixture.voted;
import static dev.pando.core.Fixture.voters;
import static dev.pando.core.Fixture.withReplicas;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Under joint consensus (§4.3), every decision that takes a quorum needs a majority of both halves. The voters change
 * from A, B, C to A, D, E, and each test runs once with each half as the only one that responds to A.
 */
final class JointQuorumTest {
    private static final Configuration OLD = withReplicas(voters(A, B, C), D, E);
    private static final Configuration JOINT = joint(OLD, voters(A, D, E));
    private static final Change[] CHANGES = {
        new Change.Promote(D), new Change.Promote(E), new Change.Remove(B), new Change.Remove(C)
    };

    enum Half {
        OLD,
        NEW;

        /** The voters of this half, without A. */
        List<MemberId> peers() {
            return this == OLD ? List.of(B, C) : List.of(D, E);
        }

        /** The one additional voter that completes a quorum. */
        MemberId voterOfOtherHalf() {
            return this == OLD ? D : B;
        }
    }

    /** A leads the old configuration in term 2, has committed index 2, and has heard from every server. */
    private static Member leaderBeforeTheChange() {
        Member leader = Member.leading(OLD);
        leader.receive(appended(D, A, 2, 2), appended(E, A, 2, 2));
        leader.drain();
        return leader;
    }

    /** The joint configuration is at index 3 and durable on A alone. */
    private static Member jointLeader() {
        Member leader = leaderBeforeTheChange();
        leader.reconfigure(CHANGES);
        leader.drain();
        leader.persisted();
        assertThat(leader.core.configuration().configuration()).isEqualTo(JOINT);
        return leader;
    }

    private static Member preCandidate() {
        Member member = Member.of(A, new HardState(1, null), 0, config(1, 1, JOINT));
        member.tickUntilTimeout();
        member.drain();
        return member;
    }

    private static void runElectionTimeout(Member leader, List<MemberId> responding) {
        for (int i = 0; i < OPTIONS.electionTicks(); i++) {
            leader.tick(1);
            responding.forEach(peer -> leader.receive(appended(peer, A, 2, 2)));
        }
        leader.drain();
    }

    @ParameterizedTest
    @EnumSource
    void commitNeedsBothMajorities(Half half) {
        Member leader = jointLeader();

        half.peers().forEach(peer -> leader.receive(appended(peer, A, 2, 3)));
        assertThat(leader.core.commitIndex()).isEqualTo(2);

        leader.receive(appended(half.voterOfOtherHalf(), A, 2, 3));
        assertThat(leader.core.commitIndex()).isEqualTo(3);
    }

    /** Covers leases too: only a confirmed read grants or extends one. */
    @ParameterizedTest
    @EnumSource
    void readIndexNeedsBothMajorities(Half half) {
        Member leader = jointLeader();
        leader.core.step(new Event.Read(9));
        leader.drain();

        half.peers().forEach(peer -> leader.receive(appended(peer, A, 2, 2, 1)));
        assertThat(leader.drain().outcomes()).isEmpty();

        leader.receive(appended(half.voterOfOtherHalf(), A, 2, 2, 1));
        assertThat(leader.drain().outcomes()).containsExactly(new Outcome.ReadIndex(9, 2));
    }

    @ParameterizedTest
    @EnumSource
    void checkQuorumNeedsBothMajorities(Half half) {
        Member leader = jointLeader();

        runElectionTimeout(leader, List.of(half.peers().get(0), half.voterOfOtherHalf()));
        assertThat(leader.core.role()).isEqualTo(Role.LEADER);

        runElectionTimeout(leader, half.peers());
        assertThat(leader.core.role()).isEqualTo(Role.FOLLOWER);
    }

    @ParameterizedTest
    @EnumSource
    void preVoteNeedsBothMajorities(Half half) {
        Member member = preCandidate();

        half.peers().forEach(peer -> member.receive(preVoted(peer, A, 2, true)));
        assertThat(member.core.role()).isEqualTo(Role.PRE_CANDIDATE);

        member.receive(preVoted(half.voterOfOtherHalf(), A, 2, true));
        assertThat(member.core.role()).isEqualTo(Role.CANDIDATE);
    }

    @ParameterizedTest
    @EnumSource
    void electionNeedsBothMajorities(Half half) {
        Member member = preCandidate();
        member.receive(preVoted(B, A, 2, true), preVoted(D, A, 2, true));
        member.drain();
        member.persisted();

        half.peers().forEach(peer -> member.receive(voted(peer, A, 2, true)));
        assertThat(member.core.role()).isEqualTo(Role.CANDIDATE);

        member.receive(voted(half.voterOfOtherHalf(), A, 2, true));
        assertThat(member.core.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void theOnlyVoterOfTheNewHalfWaitsForItsElectionTimeout() {
        Configuration shrinking = joint(voters(A, B, C), voters(A));
        Member member = Member.started(A, new HardState(1, null), 0, config(1, 1, shrinking));

        assertThat(member.tickUntilTimeout()).isGreaterThanOrEqualTo(OPTIONS.electionTicks());
        assertThat(member.core.role()).isEqualTo(Role.PRE_CANDIDATE);
    }
}
